# fish completion for @tool@

function __@tool@_candidates
    set -l words (commandline -opc)
    set -l typed (commandline -ct)
    set -l lines ($words[1] __complete $words[2..-1] "$typed" 2>/dev/null)
    if test (count $lines) -gt 1
        set -l flag (string match -r -- '^-.*=' "$typed")
        for line in $lines[1..-2]
            echo -- $flag$line
        end
    else if test "$lines[-1]" = ":0"
        __fish_complete_path "$typed"
    end
end

complete -c @tool@ -e
complete -c @tool@ -f -a '(__@tool@_candidates)'
