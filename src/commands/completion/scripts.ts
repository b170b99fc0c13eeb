/**
 * The shell completion scripts. Each one calls kts for the candidates, which kts prints one per line as the word, a tab
 * and a description.
 */

const BASH = `# kts for bash: source <(kts completion bash)
_kts() {
  local line word words=()
  # Bash splits words such as localhost:9092 or a=b. Rejoin the parts that are not separated by whitespace.
  local rest="\${COMP_LINE:0:COMP_POINT}"
  local cur="\${rest##*[[:space:]]}"
  local skip="\${cur%"\${COMP_WORDS[COMP_CWORD]}"}"
  for word in "\${COMP_WORDS[@]:0:COMP_CWORD+1}"; do
    if [ "\${#words[@]}" -gt 0 ] && [[ $rest != [[:space:]]* ]]; then
      words[\${#words[@]}-1]+="$word"
    else
      words+=("$word")
    fi
    rest="\${rest#"\${rest%%[![:space:]]*}"}"
    rest="\${rest#"$word"}"
  done
  # A query is one word in an open quote, and bash replaces all of it.
  local query=
  [[ \${words[1]} == sql && $word == [\\"\\']* ]] && query=1 cur="\${rest:-$word}"
  words[\${#words[@]}-1]="$cur"
  COMPREPLY=()
  while IFS= read -r line; do
    if [ "$line" = ":file" ]; then
      compopt -o filenames 2>/dev/null
      COMPREPLY+=($(compgen -f -- "$cur"))
    elif [ -n "$query" ]; then
      # When bash only lists the candidates, show their last words.
      [ "$COMP_TYPE" = 63 ] && line="\${line% }" && line="\${line##*[[:space:],(]}"
      COMPREPLY+=("$line")
    else
      line="\${line%%$'\\t'*}"
      line="\${line#"$skip"}"
      # Quote the name, because any client can create a group whose name is shell code.
      [[ $line == *[!a-zA-Z0-9_.:=,@%+/-]* ]] && printf -v line %q "$line"
      COMPREPLY+=("$line")
    fi
  done < <(kts completion --candidates -- "\${words[@]:1}" 2>/dev/null)
}
complete -o nosort -F _kts kts 2>/dev/null || complete -F _kts kts
`;

const ZSH = `#compdef kts
# kts for zsh: source <(kts completion zsh)
_kts() {
  local -a described files
  local line word
  while IFS= read -r line; do
    if [[ "$line" == ":file" ]]; then
      files=(1)
    else
      word="\${line%%$'\\t'*}"
      # Names of topics and groups have no description.
      [[ "$line" == "$word" ]] && described+=("\${word//:/\\\\:}") || described+=("\${word//:/\\\\:}:\${line#*$'\\t'}")
    fi
  done < <(kts completion --candidates -- "\${(@)words[2,CURRENT]}" 2>/dev/null)
  (( \${#files} )) && _files
  (( \${#described} )) && _describe -V kts described
}
if [ "\${funcstack[1]}" = "_kts" ]; then _kts "$@"; else compdef _kts kts; fi
`;

const FISH = `# kts for fish: kts completion fish > ~/.config/fish/completions/kts.fish
function __kts_candidates
    set -l words (commandline -opc) (commandline -ct)
    for line in (kts completion --candidates -- $words[2..] 2>/dev/null)
        if test "$line" = ":file"
            __fish_complete_path (commandline -ct)
        else
            echo $line
        end
    end
end
complete -c kts -f -a '(__kts_candidates)'
`;

const POWERSHELL = `# kts for PowerShell: kts completion powershell | Out-String | Invoke-Expression
Register-ArgumentCompleter -Native -CommandName kts, kts.cmd, kts.exe -ScriptBlock {
    param($current, $command, $cursor)
    $before = $command.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.EndOffset -lt $cursor }
    $words = @($before | ForEach-Object { if ($_.Value -is [string]) { $_.Value } else { $_.Extent.Text } }) + $current
    # The words go through the environment, because PowerShell drops empty arguments and cmd.exe interprets others.
    $env:KTS_COMPLETION_WORDS = ($words | ForEach-Object { "$_\`n" }) -join ''
    try { $lines = @(kts completion --candidates 2>$null) } finally { $env:KTS_COMPLETION_WORDS = $null }
    # Without results, PowerShell completes file names.
    foreach ($line in $lines -ne ':file') {
        $word, $description = $line -split "\`t", 2
        # Quote the name, because any client can create a group whose name is shell code.
        $escaped = [System.Management.Automation.Language.CodeGeneration]::EscapeSingleQuotedStringContent($word)
        $text = if ($word -cmatch '^[a-zA-Z0-9_.:=/-]+$') { $word } else { "'$escaped'" }
        if (-not $description) { $description = $word }
        [System.Management.Automation.CompletionResult]::new($text, $word, 'ParameterValue', $description)
    }
}
`;

export const SCRIPTS: Readonly<Record<string, string>> = { bash: BASH, zsh: ZSH, fish: FISH, powershell: POWERSHELL };
