# shellcheck shell=sh
# The functions of Bitnami's library that the provisioning Job of its chart calls.

# kafka_common_conf_set FILE KEY VALUE. Appending is enough, since the last entry of a key in a properties file wins.
kafka_common_conf_set() {
    printf '\n%s=%s\n' "${2:?the key is missing}" "${3?the value is missing}" >>"$1"
}

is_empty_value() {
    [ -z "${1:-}" ]
}
