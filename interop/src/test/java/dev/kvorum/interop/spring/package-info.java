/// Applications that use the libraries in the local Maven repository. `bin/long-tests spring` installs them first.
@NullMarked
package dev.kvorum.interop.spring;

import org.jspecify.annotations.NullMarked;
