# Stands in for the programs that need a real host. $ROOT is the host's directory, which is named after its address.
set -euo pipefail
PATH=$ROOT/usr/bin:$PATH
cd "$ROOT/root"

# The services' files go to a user who exists already.
useradd() { :; }

# All connections between loopback addresses come from this one.
getent() { echo "127.0.0.1 STREAM $2"; }

ssh() { ROOT=${ROOT%/*}/$1 bash -c "${*:2}"; }

# It returns before the host goes down. The broker starts first, so that it may be in sync while ZooKeeper's server is not.
shutdown() {
    (systemctl stop regent-zookeeper && systemctl start regent && sleep 5 && systemctl start regent-zookeeper) </dev/null >/dev/null 2>&1 &
}

# Like systemd, it does not wait until a service serves.
systemctl() {
    local service
    case $1 in
        enable) test "$2" = --now && systemctl start "${@:3}" ;;
        disable) test "$2" = --now && systemctl stop "${@:3}" ;;
        restart | try-restart) systemctl stop "${@:2}" && systemctl start "${@:2}" ;;
        start) for service in "${@:2}"; do start_service "$service" || return; done ;;
        # The units order the broker's stop before ZooKeeper's.
        stop) for service in $(printf '%s\n' "${@:2}" | sort); do stop_service "$service" || return; done ;;
        *) return 1 ;;
    esac
}

start_service() {
    local program command file pid=$ROOT/run/$1.pid log=$ROOT/run/$1.log
    read -r program command file < <(sed -n 's/^ExecStart=//p' "$ROOT/etc/systemd/system/$1.service")
    check_access "$ROOT$file" || return
    : >"$log"
    (
        "$ROOT$program" "$command" "$ROOT$file" &
        echo $! >"$pid"
        wait $! || echo "The service has exited with $?"
        rm "$pid"
    ) </dev/null >>"$log" 2>&1 &
}

stop_service() {
    local pid=$ROOT/run/$1.pid
    kill "$(cat "$pid")" && timeout 180 sh -c 'while [ -e "$1" ]; do sleep 0.1; done' - "$pid"
}

# A server runs as the test's user, who can read the class path. This checks that its own user could use its files.
check_access() {
    [ "$UID" = 0 ] || return 0
    setpriv --reuid="$SERVICE_USER" --regid="$SERVICE_GROUP" --clear-groups sh -exc '
        test -r "$1"
        for store in $(sed -n "s/^[^#]*\.location=//p" "$1"); do test -r "$store"; done
        for data in "$ROOT/var/lib/regent" $(sed -n "s/^dataDir=//p" "$1"); do test -w "$data"; done' - "$1"
}
