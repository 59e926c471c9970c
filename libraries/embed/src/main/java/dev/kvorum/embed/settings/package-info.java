/// Checks the settings of an embedded cluster, and turns them into the configuration of each member.
@NullMarked
package dev.kvorum.embed.settings;

import org.jspecify.annotations.NullMarked;
