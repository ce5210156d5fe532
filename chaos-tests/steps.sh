#!/usr/bin/env bash
# The step runner of `before-release`, `soak` and `real-data`, which source it in the repository's root.

target=$(realpath -m "${CARGO_TARGET_DIR:-target}")
names=() selected=()
declare -A minutes commands lanes

die() { echo "$1" >&2 && exit 2; }

# Declares a step. MINUTES is an estimate for 2 cores. The command runs in a child shell, which expands its variables.
# Usage: step NAME MINUTES COMMAND...
step() {
    names+=("$1")
    minutes[$1]=$2 commands[$1]=${*:3} lanes[$1]=1
}

# Declares a step that measures no time and mostly waits. Up to three adjacent ones run at once.
concurrent_step() {
    step "$@"
    lanes[$1]=3
}

# Prints the steps. `.ci/ignored-tests` reads the `cargo test` commands in this list.
list_steps() {
    local name total=0
    for name in "${names[@]}"; do
        printf '%-30s %4d min  %s\n' "$name" "${minutes[$name]}" "${commands[$name]}"
        total=$((total + 60 * ${minutes[$name]} / ${lanes[$name]}))
    done
    printf '%-30s %4d min\n' 'duration, without builds' $((total / 60))
}

# Selects the steps whose names start with the arguments, or all steps by default. Handles --list and --help.
select_steps() {
    local prefix name count
    for prefix in "${@:-}"; do
        case $prefix in
        --list) list_steps && exit ;;
        --help) sed -n '2,/^$/s/^# \{0,1\}//p' "chaos-tests/${0##*/}" && exit ;;
        esac
        count=${#selected[@]}
        for name in "${names[@]}"; do
            [[ $name != "$prefix"* ]] || selected+=("$name")
        done
        [ ${#selected[@]} -gt "$count" ] || die "no step starts with '$prefix'; see --list and --help"
    done
}

# Succeeds if the command of a selected step matches a regular expression.
is_needed() {
    local name
    for name in "${selected[@]}"; do
        if [[ ${commands[$name]} =~ $1 ]]; then return 0; fi
    done
    return 1
}

# Exits unless QUORUMCALL_RELEASED supports exactly the feature level before the source's.
require_released_binary() {
    local level=$(($(sed -n 's/^pub const LATEST: u32 = \(.*\);$/\1/p' acd/src/values/level.rs) - 1))
    [[ $("${QUORUMCALL_RELEASED:-}" --version 2>/dev/null) == quorumcall*"(feature level $level)" ]] ||
        die "QUORUMCALL_RELEASED must be the path of the previous release's quorumcall, with feature level $level"
}

install_system_tools() {
    unshare --net --pid --fork --mount-proc true 2>/dev/null ||
        die 'the selected steps create namespaces, which needs root, and privileges in a container'
    cut -d ' ' -f 1 .ci/areas | xargs .ci/install
    PATH=$PATH:/usr/sbin:/sbin
}

# Usage: run_step NAME LOG
run_step() {
    bash -euo pipefail -c "${commands[$1]}" >"$2" 2>&1 </dev/null || return
    # `cargo test` succeeds if its filter matches no test.
    if [[ ${commands[$1]} == *'cargo test '* ]] && ! grep -q '^running [1-9]' "$2"; then
        echo 'error: no test matches the filter' >>"$2"
        return 1
    fi
}

# Runs a step, and writes its status and duration to the file RESULT.
# Usage: record_step NAME RESULT
record_step() {
    local started=$SECONDS status=passed
    printf '%(%H:%M)T %s: started, about %d min\n' -1 "$1" "${minutes[$1]}"
    run_step "$1" "$2.log" || status=FAILED
    echo "$status $((SECONDS - started))" >"$2"
    printf '%(%H:%M)T %s: %s\n' -1 "$1" "$status"
    [ $status = passed ] || tail -n 20 "$2.log" | cut -c 1-300
}

# Runs the selected steps and prints a summary. Fails if a step failed. Skips steps that have passed under the same KEY,
# which must identify all their inputs.
# Usage: run_steps KEY
run_steps() {
    local results=$target/${0##*/}/$1 name status seconds passed=0 failed=0
    mkdir -p "$results"
    echo "logs: $results"
    for name in "${selected[@]}"; do
        if grep -qs ^passed "$results/$name"; then continue; fi
        while [ "$(jobs -rp | wc -l)" -ge "${lanes[$name]}" ]; do wait -n || true; done
        if [ "${lanes[$name]}" = 1 ]; then
            record_step "$name" "$results/$name"
        else
            # A background job would otherwise ignore Ctrl-C.
            (trap - INT QUIT && record_step "$name" "$results/$name") &
        fi
    done
    wait

    printf '\n%-6s  %7s  %s\n' result seconds step
    for name in "${selected[@]}"; do
        read -r status seconds <"$results/$name"
        printf '%-6s  %7d  %s\n' "$status" "$seconds" "$name"
        if [ "$status" = passed ]; then passed=$((passed + 1)); else failed=$((failed + 1)); fi
    done
    echo "$passed of ${#names[@]} steps passed and $failed failed in $((SECONDS / 60)) min; logs: $results"
    [ $failed = 0 ]
}
