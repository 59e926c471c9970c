/// Stores for backups: start at [dev.kvorum.env.store.StoreUrl].
@NullMarked
package dev.kvorum.env.store;

import org.jspecify.annotations.NullMarked;
