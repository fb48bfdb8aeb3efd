# Two members of a group, as GroupMembers has them. Arguments: brokers, topic, group.
set -- -b "$1" -G "$3" -u -f 'read %s\n' -X auto.offset.reset=earliest -X session.timeout.ms=10000 -X heartbeat.interval.ms=500 "$2"
# kcat prints its lines in pieces; sed passes them on whole.
while sleep 1; do
    # A kcat that is stopped may commit a record that it has not printed.
    { errors=$(timeout 3 kcat -q -X enable.auto.offset.store=false "$@" 2>&1 >&3); } 3>&1
    status=$?
    [ -z "$errors" ] || printf '%s\n' "$errors"
    # kcat exits if its first bootstrap server refuses the connection before librdkafka has added the second.
    case $status:$errors in
        124:* | *" 1/1 brokers are down"*) ;;
        *) echo "FATAL: the visitor has ended by itself" ;;
    esac
done 2>&1 | sed -u '' &
kcat "$@" 2>&1 | sed -u '/Reached end of topic/d; /revoked:/d'
echo "FATAL: the steady member has ended"
wait
