/// What `--enable-ui` adds to the client ports: the console's pages ([ConsolePages]), and the refusal of requests from
/// other web sites ([OriginCheck]). The files themselves are in the module `console`.
@NullMarked
package dev.kvorum.server.console;

import org.jspecify.annotations.NullMarked;
