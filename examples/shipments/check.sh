#!/bin/sh
# Checks that a history is complete, with ssh-keygen, sha256sum and POSIX tools.
# Usage: check.sh FOLDER MEMBERS, where MEMBERS comes from `minichain member export`.
set -eu
export LC_ALL=C

fail() {
  echo "not proven: $1" >&2
  exit 1
}

[ $# -eq 2 ] || { echo 'usage: check.sh FOLDER MEMBERS' >&2; exit 2; }
folder=$1
members=$2
statement=$folder/statement.json
for file in "$statement" "$folder/history.jsonl" "$members"; do
  [ -f "$file" ] || fail "there is no file $file"
done

# The pattern matches fields only at the start and end of the statement, so that a key in the query cannot imitate them.
fields=$(sed -n 's|^{"key":"minichain/statement/[0-9a-f]*","v":1,.*,"listVersion":\([0-9]*\),"count":\([0-9]*\),"sha256":"\([0-9a-f]*\)"}$|\1 \2 \3|p' <"$statement")
[ -n "$fields" ] || fail 'statement.json is not a statement about a history'
read -r version count digest <<END
$fields
END
[ "$(sha256sum <"$folder/history.jsonl" | cut -c 1-64)" = "$digest" ] ||
  fail 'history.jsonl is not the history that the statement describes'

# The export's comments contain every version of the member list. Version 1 contains the network's genesis hash.
genesis=$(sed -n 's/^#| minichain members: version 1 after \([0-9a-f]*\)$/\1/p' <"$members")
[ -n "$genesis" ] || fail 'the member list is not an unchanged file from `minichain member export`'
listed=$(awk -v wanted="$version" '$1 == "#|" && $4 == "version" { number = $5 }
  $1 == "#|" && $2 == "member" && number == wanted { print $3, $4 }' <"$members")
[ -n "$listed" ] || fail "the member list is older than the proof, which names version $version"

allowed=$(mktemp "${TMPDIR:-/tmp}/history.XXXXXX")
trap 'rm -f "$allowed"' EXIT
signers=$(printf '%s\n' "$listed" | while read -r name key; do
  if grep -qxF "#| stolen $key" <"$members"; then continue; fi
  echo "member ssh-ed25519 $key" >"$allowed"
  for signature in "$folder"/*.sig; do
    if ssh-keygen -Y verify -f "$allowed" -I member -n "minichain/$genesis" -s "$signature" <"$statement" >/dev/null 2>&1; then
      printf '%s\n' "$name"
    fi
  done
done | sort -u)

total=$(printf '%s\n' "$listed" | cut -d ' ' -f 1 | sort -u | wc -l)
quorum=$((total / 2 + 1 + (total > 3 && total % 2 == 1)))
signed=$(printf '%s' "$signers" | awk 'END { print NR }')
[ "$signed" -ge "$quorum" ] || fail "too few members have signed: $signed, but the quorum is $quorum"

echo "The history is complete. Entries: $count. Signed by: $(printf '%s\n' "$signers" | paste -s -d ' ' -)"
echo 'Compare the query and the cut-off ("before") with what you asked for:'
tr -c ' -~' '?' <"$statement"
echo
echo 'This is valid only if the members confirm the fingerprint'
sha256sum <"$members" | cut -c 1-40 | sed 's/..../& /g; s/ $//'
if grep -q "^#| minichain members: version $((version + 1)) " <"$members"; then
  echo 'The members have changed since. `minichain verify` also checks that current members vouch for the proof.'
fi
