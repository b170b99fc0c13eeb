# Helpers for the tutorial scripts.
step() { echo "## $1"; }
kts() { "$NODE" "$KTS" "$@"; }
# Waits until the broker is up.
ready() { for port; do kts ready --timeout 30s --bootstrap-server "localhost:$port"; done; }
# Reads until the expected lines have arrived, then stops the command: until_lines COUNT COMMAND…
until_lines() {
  count=$1; shift
  out=$(mktemp)
  "$@" >"$out" 2>"$out.err" &
  reader=$!
  for _ in $(seq 300); do
    [ "$(grep -c '' "$out")" -ge "$count" ] && break
    sleep 0.1
  done
  kill -INT "$reader" 2>/dev/null; wait "$reader" 2>/dev/null
  cat "$out"
}
# until_shows TEXT COMMAND…: repeats the command until its output contains TEXT.
until_shows() {
  text=$1; shift
  for _ in $(seq 150); do
    answer=$("$@" 2>/dev/null)
    case "$answer" in *"$text"*) break ;; esac
    sleep 0.1
  done
  echo "$answer"
}
# Prints a log, including the part that was rotated if the hour has changed, without the warnings that a busy machine causes.
node_log() { cat "$1".* "$1" 2>/dev/null | grep -Ev 'did not (answer|respond) in time|The disk of .* is slow'; }
# Runs a start script without its notice that the start takes long.
quietly() { "$@" 2>&1 | grep -v 'still starting in the background'; }
# Pauses until the test has inspected the running processes.
pause() { touch "$ROOT/$1.reached"; until [ -e "$ROOT/$1.over" ]; do sleep 0.1; done; }
# Without a PATH, no real jps adds the JVMs of the machine.
own_jps() { env -i "$JPS" "$@"; }
trap 'kill -9 $(own_jps -q) 2>/dev/null' EXIT
