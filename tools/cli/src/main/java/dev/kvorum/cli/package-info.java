/// Command lines as the tools of etcd have them: words that name a command, flags as pflag reads them, help,
/// completion, exit codes, and Go's ways of writing text.
///
/// A tool describes itself as a [Command] and hands its words to [Program]. Scripts call such tools thousands of times,
/// so what each call passes through is plain: no reflection, no regular expressions, and what only help, completion or
/// a mistake needs stands in classes of its own.
@NullMarked
package dev.kvorum.cli;

import org.jspecify.annotations.NullMarked;
