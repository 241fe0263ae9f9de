#!/bin/sh
# The guard of a run. If the program that started the workers is killed, the guard ends the workers, removes the run
# folder and restores the terminal. It is a shell script, since it must start within a millisecond and use little
# memory.
#
# Usage: guard.sh RUNTIME_FOLDER [terminal]
# With "terminal", descriptor 3 is the terminal. Standard input may have these lines:
#   add PID       a process to end; -PID is a process group
#   remove PID    a process that has exited
#   drop ADDRESS PORT PROBABILITY   a firewall rule to remove
#   mark TEXT     ends all processes that have this text in their environment, too
#   folder PATH   the folder to remove; only a run folder directly below RUNTIME_FOLDER is accepted
#   leave         the program restores the terminal itself
#   done          the program has cleaned up, so the guard exits and changes nothing
# If the input ends without "done", the program was killed. The guard ignores the signals that a terminal sends to all
# of its processes.
trap '' INT HUP TERM QUIT PIPE

runtime=$1
terminal=${2:-}
pids=' '
folder=
modes=
drops=
mark=
[ -n "$terminal" ] && modes=$(stty -g <&3 2>/dev/null)

while read -r verb word; do
  case $verb in
    add)
      case ${word#-} in
        '' | *[!0-9]*) ;;
        *) pids="$pids$word " ;;
      esac
      ;;
    remove)
      case $pids in
        *" $word "*) pids="${pids%%" $word "*} ${pids#*" $word "}" ;;
      esac
      ;;
    folder)
      case ${word#"$runtime"/} in
        "$word" | *..* | */*) ;;
        run-?*) folder=$word ;;
      esac
      ;;
    mark)
      case $word in
        '' | *[!0-9a-zA-Z=_-]*) ;;
        *) mark=$word ;;
      esac
      ;;
    drop)
      case $word in
        *[!0-9.\ ]*) ;;
        *.*.*.*\ *\ *) drops="$drops$word
" ;;
      esac
      ;;
    leave) terminal= ;;
    done) exit 0 ;;
  esac
done

# SIGKILL also ends stopped processes. Each one gets a call of its own, since an exited process could make a call
# for all of them fail.
for pid in $pids; do
  kill -9 "$pid" 2>/dev/null
done
# Hosted programs may leave their process group, so they are also searched by the text in their environment.
# There are two searches, since a process may start another one during the first.
if [ -n "$mark" ] && [ -r /proc/self/environ ]; then
  for _ in 1 2; do
    for file in $(grep -lF -- "$mark" /proc/[0-9]*/environ 2>/dev/null); do
      pid=${file#/proc/}
      kill -9 "${pid%/environ}" 2>/dev/null
    done
  done
fi

# Removes the firewall rules. It ignores rules that do not exist.
PATH=$PATH:/usr/sbin:/sbin
printf '%s' "$drops" | while read -r address port probability; do
  iptables -w 5 -D INPUT -d "$address" -p udp --dport "$port" \
    -m statistic --mode random --probability "$probability" -j DROP 2>/dev/null
done

if [ -n "$terminal" ]; then
  # Ends synchronized output, turns off mouse reports and bracketed paste, turns on line wrapping, resets
  # colours, and shows the cursor.
  printf '\033[?2026l\033[?1000l\033[?1002l\033[?1003l\033[?1006l\033[?2004l\033[?7h\033[0m\033[?25h' >&3 2>/dev/null
  # Opens a new line below the last row, for a terminal without an alternate screen. Any other does that on its
  # alternate screen, even if the program was suspended and had left it, and then returns to the main screen.
  printf '\033[?1049h\033[9999;1H\n\033[?1049l' >&3 2>/dev/null
  [ -n "$modes" ] && stty "$modes" <&3 2>/dev/null
  # On a busy machine the dashboard may have set raw mode before the guard saved the modes. Then the usual
  # modes are set.
  case $(stty -a <&3 2>/dev/null) in
    *-icanon*) stty brkint icrnl ixon opost onlcr icanon echo iexten isig <&3 2>/dev/null ;;
  esac
fi

# Removes the folder. This may need several attempts, since a worker that is still exiting can create another file
# in it.
tries=0
while [ -n "$folder" ] && [ "$tries" -lt 20 ]; do
  rm -rf -- "$folder" 2>/dev/null
  [ -e "$folder" ] || exit 0
  tries=$((tries + 1))
  sleep 0.05 2>/dev/null || sleep 1
done
