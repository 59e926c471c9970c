/// Discovery, configuration, locks and leaders on any etcd cluster. It needs Java 17 and Kvorum's client.
///
/// | task | recipes |
/// |---|---|
/// | follow keys | [PrefixCache], [LiveConfig] |
/// | find services | [ServiceRegistration], [ServiceDiscovery], [ServiceCatalog] |
/// | take turns | [Mutex], [ReadWriteMutex], [CountingSemaphore], [LeaderSelector] |
/// | share work | [Barrier], [Counter], [WorkQueue] |
///
/// All recipes are thread-safe. Each states its guarantee in its first paragraph.
@NullMarked
package dev.kvorum.recipes;

import org.jspecify.annotations.NullMarked;
