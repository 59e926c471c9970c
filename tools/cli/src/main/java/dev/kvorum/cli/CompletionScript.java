package dev.kvorum.cli;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/// The scripts that make a shell ask a tool by [Completion]; they lie beside this class, one for each shell.
final class CompletionScript {
  /// How to have the shells load them; [Help] puts in the tool's name.
  static final String DETAILS =
      """
      Writes a script that completes commands and flags by Tab.

      For the running shell:

        bash        source <(@tool@ completion bash)
        zsh         source <(@tool@ completion zsh)
        fish        @tool@ completion fish | source
        PowerShell  @tool@ completion powershell | Out-String | Invoke-Expression

      For all future shells:

        bash        @tool@ completion bash > /etc/bash_completion.d/@tool@
        zsh         @tool@ completion zsh > "${fpath[1]}/_@tool@"
        fish        @tool@ completion fish > ~/.config/fish/completions/@tool@.fish
        PowerShell  @tool@ completion powershell >> $PROFILE""";

  private CompletionScript() {}

  /// @param shell such as `zsh`
  static byte[] of(String tool, String shell) throws IOException {
    try (InputStream script = CompletionScript.class.getResourceAsStream("completion." + shell)) {
      if (script == null) {
        throw new IOException("no completion for " + shell);
      }
      return new String(script.readAllBytes(), StandardCharsets.UTF_8)
          .replace("@tool@", tool)
          .getBytes(StandardCharsets.UTF_8);
    }
  }
}
