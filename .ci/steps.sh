# Shared by `run` and `release`, which source it from the root of the repository.
exec </dev/null
export CI=true TZ=UTC NO_COLOR=1 npm_config_audit=false npm_config_fund=false npm_config_update_notifier=false

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
passed=0
failed=0

# count <word>: the number before this word in the summary that vitest wrote to the log; 0 if there is none.
count() {
  local found
  found=$(sed -nE "s/^ +Tests .*[ |]([0-9]+) $1.*/\1/p" "$work/log" | tail -n 1)
  echo "${found:-0}"
}

# step <minutes> <title> <command…>: later steps run even if this one fails, so that one run shows every failure.
step() {
  local minutes=$1 title=$2 began=$SECONDS
  shift 2
  printf '\n== %s (%d min so far)\n' "$title" $((SECONDS / 60))
  if timeout --kill-after=30s "${minutes}m" "$@" 2>&1 | tee "$work/log"; then
    passed=$((passed + 1))
    printf '== ok: %s, %d s\n' "$title" $((SECONDS - began))
  else
    failed=$((failed + 1))
    printf '== FAILED: %s, %d s\n' "$title" $((SECONDS - began))
    { printf '\n== %s\n' "$title" && tail -n 60 "$work/log"; } >>"$work/failures"
  fi
  passed=$((passed + $(count passed)))
  failed=$((failed + $(count failed)))
}

# install_packages <package of Debian…>
install_packages() {
  local package missing=''
  for package in "$@"; do
    # dpkg also knows packages that have been removed.
    [ "$(dpkg-query -Wf '${db:Status-Status}' $package 2>/dev/null)" = installed ] || missing+=" $package"
  done
  [ -n "$missing" ] || return 0
  apt-get update -qq &&
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o Dpkg::Options::=--force-unsafe-io $missing >/dev/null
}
# In CI, a skipped test is a failure, so these install all that any test needs.
install_from_debian() {
  install_packages chromium-headless-shell redis-server postgresql libc6-dev iproute2
}
install_from_npm() {
  { npm ci --ignore-scripts --loglevel error --prefix scenarios/packages && npm run generate --prefix scenarios/packages; } &
  npm ci && wait $!
}
export -f install_packages install_from_debian install_from_npm

# in_background <name> <minutes> <command…>: starts a command, of which `finish_step <name> <title>` later makes a step.
declare -A started
in_background() {
  timeout --kill-after=30s "$2m" "${@:3}" >"$work/$1" 2>&1 &
  started[$1]=$!
}
finish_step() {
  local status=0
  wait "${started[$1]}" || status=$?
  step 1 "$2" bash -c "cat '$work/$1'; exit $status"
}

# Repeats the failures, because some services only show the end of a log.
finish() {
  [ "$failed" -eq 0 ] || cat "$work/failures" || true
  printf '\n== done in %d min %d s\n' $((SECONDS / 60)) $((SECONDS % 60))
  printf '%d passed, %d failed\n' "$passed" "$failed"
  [ "$failed" -eq 0 ]
}
