import { shellQuote as quote } from '../../common/text/shell-quote.js';
import { allCommands, type CommandNode, type Value } from './command-tree.js';

/** Generates a completion script to source in bash 3.2 (as on macOS) or newer. */
export function bashCompletion(root: CommandNode): string {
  const commands = allCommands(root);
  return `# bash completion for minichain. Load it in this shell: eval "$(minichain completion bash)"

# Sets REPLY to the path of the subcommand that this word selects.
_minichain_descend() {
  case "$1/$2" in
${commands
  .flatMap(({ path, commands: children }) => children.map((child) => [path, child] as const))
  .map(
    ([path, child]) =>
      `    ${quote(`${path.join(' ')}/${child.path.at(-1)!}`)}) REPLY=${quote(child.path.join(' '))} ;;`,
  )
  .join('\n')}
    *) return 1 ;;
  esac
}

# Sets REPLY to the kind of an option's value: "any", "file", "directory" or a list of choices. Fails if it takes none.
_minichain_value() {
  case "$1/$2" in
${commands.flatMap(valueLines).join('\n')}
    *) return 1 ;;
  esac
}

# Sets REPLY to the kind of a command's argument at this index, counted from 0.
_minichain_argument() {
  case "$1/$2" in
${commands.flatMap(argumentLines).join('\n')}
    *) REPLY=any ;;
  esac
}

_minichain_words() {
  case "$1" in
${commands.map(wordLine).join('\n')}
  esac
}

_minichain_fill() {
  local IFS=$'\\n' cur=$2
  case "$1" in
    any) ;;
    file) compopt -o filenames 2>/dev/null; COMPREPLY=($(compgen -f -- "$cur")) ;;
    directory) compopt -o filenames 2>/dev/null; COMPREPLY=($(compgen -d -- "$cur")) ;;
    *) COMPREPLY=($(IFS=' '; compgen -W "$1" -- "$cur")) ;;
  esac
}

_minichain() {
  local cur=\${COMP_WORDS[COMP_CWORD]} path='' pending='' position=0 only_arguments='' i word REPLY
  COMPREPLY=()
  for ((i = 1; i < COMP_CWORD; i++)); do
    word=\${COMP_WORDS[i]}
    if [[ $word == '=' ]]; then continue; fi
    if [[ -n $pending ]]; then pending=''; continue; fi
    if [[ -z $only_arguments && $word == '--' ]]; then only_arguments=yes
    elif [[ -z $only_arguments && $word == -* ]]; then
      if _minichain_value "$path" "$word"; then pending=$REPLY; fi
    elif [[ $position -eq 0 ]] && _minichain_descend "$path" "$word"; then path=$REPLY
    else position=$((position + 1))
    fi
  done
  if [[ $cur == '=' ]]; then cur=''; fi
  # Bash 3.2 does not split words at =.
  if [[ -z $only_arguments && $cur == --*=* ]] && _minichain_value "$path" "\${cur%%=*}"; then
    pending=$REPLY cur=\${cur#*=}
  fi
  if [[ -n $pending ]]; then _minichain_fill "$pending" "$cur"
  elif [[ -z $only_arguments && $cur == -* ]]; then
    _minichain_words "$path"
    COMPREPLY=($(compgen -W "$REPLY" -- "$cur"))
  else
    if [[ $position -eq 0 ]]; then
      _minichain_words "$path"
      COMPREPLY=($(compgen -W "\${REPLY%% -*}" -- "$cur"))
      if [[ \${#COMPREPLY[@]} -gt 0 ]]; then return; fi
    fi
    _minichain_argument "$path" "$position"
    _minichain_fill "$REPLY" "$cur"
  fi
}

# Bash 3.2 has no compopt, so -o filenames has to apply to all words.
if type compopt >/dev/null 2>&1; then complete -F _minichain minichain
else complete -o filenames -F _minichain minichain
fi
`;
}

function valueLines({ path, options }: CommandNode): string[] {
  return options.flatMap(({ flags, value }) =>
    value === undefined
      ? []
      : flags.map((flag) => `    ${quote(`${path.join(' ')}/${flag}`)}) REPLY=${quote(describe(value))} ;;`),
  );
}

function argumentLines({ path, arguments: positionals }: CommandNode): string[] {
  return positionals.map(({ value, isVariadic }, at) => {
    const position = isVariadic ? `${quote(`${path.join(' ')}/`)}*` : quote(`${path.join(' ')}/${at}`);
    return `    ${position}) REPLY=${quote(describe(value))} ;;`;
  });
}

/** Lists the subcommands before the options, so that the script can cut the list at " -" to get only the commands. */
function wordLine({ path, commands, options }: CommandNode): string {
  const names = commands.map((child) => child.path.at(-1)!);
  const words = `${names.join(' ')} ${options.flatMap(({ flags }) => flags).join(' ')}`;
  return `    ${quote(path.join(' '))}) REPLY=${quote(words)} ;;`;
}

function describe(value: Value): string {
  return value.kind === 'choices' ? value.choices.join(' ') : value.kind;
}
