#compdef @tool@
# zsh completion for @tool@

_@tool@() {
  local -a lines candidates
  local line directive
  lines=("${(@f)$(${~words[1]} __complete "${(@Q)words[2,CURRENT]}" 2> /dev/null)}")
  directive=${lines[-1]}
  for line in "${(@)lines[1,-2]}"; do
    line=${line//:/\\:}
    candidates+=("${line/$'\t'/:}")
  done
  [[ $PREFIX == -*=* ]] && compset -P '*='
  if ((${#candidates})); then
    _describe '@tool@' candidates
  elif [[ $directive == :0 ]]; then
    _files
  fi
}

if [[ ${funcstack[1]} == _@tool@ ]]; then
  _@tool@ "$@"
else
  compdef _@tool@ @tool@
fi
