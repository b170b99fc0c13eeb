#!/bin/sh
# podman.sh STORE COMMAND…: runs COMMAND while Podman serves Docker's API at STORE/engine.sock. engine.ts starts this
# script with a network, mounts and processes of its own. The compose files' ports are therefore free, the machine's
# firewall does not change, and every container ends with the script.
set -eu
store=$1
shift
ip link set lo up
# crun rejects a machine that has both versions of cgroups.
if mountpoint -q /sys/fs/cgroup/unified; then umount /sys/fs/cgroup/unified; fi
# Podman must not leave network namespaces on the machine, or timers in its systemd.
mkdir -p /run/netns
mount -t tmpfs kts /run/netns
if [ -S /run/systemd/private ]; then mount --bind /dev/null /run/systemd/private; fi
# A bridge can change its MAC address when a container leaves. Without a notice, the others lose DNS for many seconds.
echo 1 >/proc/sys/net/ipv4/conf/all/arp_notify
# Makes the lookup of a stopped container fail at once, because no other DNS server is reachable.
export AARDVARK_NO_PROXY=1

export DOCKER_HOST="unix://$store/engine.sock"
# No registry is reachable, so Testcontainers cannot pull its clean-up container.
export TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CONNECTION_MODE=docker_host TESTCONTAINERS_HOST_OVERRIDE=localhost
rm -f "$store/engine.sock"
podman system service --time 0 "$DOCKER_HOST" >"$store/engine.log" 2>&1 &
until [ -S "$store/engine.sock" ]; do
  kill -0 $! || { cat "$store/engine.log" >&2 && exit 1; }
  sleep 0.1
done

# Without systemd, Podman runs no health checks. Compose waits only for the first success.
while sleep 2; do
  for id in $(podman ps --quiet --filter health=starting --filter label=com.docker.compose.project); do
    podman healthcheck run "$id" || true
  done
done >/dev/null 2>&1 &

"$@"
