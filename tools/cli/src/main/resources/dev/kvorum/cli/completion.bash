# bash completion for @tool@

_@tool@() {
  # Bash parts words at "=" and ":"; the tool wants them whole.
  local words=() last=-1 glue= word i
  for ((i = 1; i <= COMP_CWORD; i++)); do
    word=${COMP_WORDS[i]}
    if ((last >= 0)) && [[ $glue || $word == [=:]* ]]; then
      words[last]+=$word
    else
      words[++last]=$word
    fi
    [[ $word == *[=:] ]] && glue=yes || glue=
  done
  ((last >= 0)) || return

  local answer candidate current=${COMP_WORDS[COMP_CWORD]#[=:]}
  answer=$("${COMP_WORDS[0]/#\~/$HOME}" __completeNoDesc "${words[@]}" 2> /dev/null) || return
  while IFS= read -r candidate; do
    [[ $candidate == "$current"* ]] && COMPREPLY+=("$candidate")
  done <<< "${answer%:*}"
  [[ -z ${COMPREPLY[0]} ]] && COMPREPLY=()
  [[ ${answer##*:} == 4 ]] && compopt +o default 2> /dev/null
  return 0
}

complete -o default -F _@tool@ @tool@
