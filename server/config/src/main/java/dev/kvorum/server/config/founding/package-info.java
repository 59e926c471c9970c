/// The rules that the flags of a new cluster must meet. A starting member and `etcdutl snapshot restore` apply them.
@NullMarked
package dev.kvorum.server.config.founding;

import org.jspecify.annotations.NullMarked;
