# SPDX-License-Identifier: Apache-2.0
# browse_terminal.bash: runs kmeta-browse in a terminal of tmux, sends keys and captures the screen. Loaded,
# not run.
# shellcheck shell=bash
# shellcheck disable=SC2154 # variables of bats and support.bash

eval "$(declare -f setup | sed '1s/setup/setup_browse/')"
eval "$(declare -f teardown | sed '1s/teardown/teardown_support/')"

setup() {
	setup_browse
	command -v tmux >/dev/null || skip "tmux is not installed"
	# The shell of tmux splits command lines at blanks, which the path of the checkout may have.
	ln -s "$KMETA_BIN" commands
	KMETA_BIN=$PWD/commands
	mkdir tmux
	export TMUX_TMPDIR=$PWD/tmux
	export XDG_STATE_HOME=$PWD/state
	unset TMUX
	# The server ends with its last window, which would disturb the next test.
	mux new -d -s keep -x 10 -y 5 'sleep 600'
}

teardown() {
	if [ -n "${TMUX_TMPDIR-}" ]; then
		mux kill-server 2>/dev/null || true
	fi
	teardown_support
}

mux() {
	tmux -u -L kmeta -f /dev/null "$@"
}

# start WIDTH HEIGHT COMMAND...: runs it in a window of this size, in the test's directory "in"
start() {
	local width=$1 height=$2
	shift 2
	mux kill-ses -t browse 2>/dev/null || true
	mux new -d -s browse -x "$width" -y "$height" -e PS1='$ ' \; set -g status off \; \
		set -s escape-time 0 \; set -s set-clipboard on \; \
		resize-window -x "$width" -y "$height" \; respawn-pane -k "$*"
}

# within TERM ARGUMENT...: prints the command line of a browser in such a terminal, at the start of the log
within() {
	local term=$1
	shift
	echo "TERM=$term ESCDELAY='${ESCDELAY-}' ASAN_OPTIONS='${ASAN_OPTIONS-}' $KMETA_BIN/kmeta-browse --utc --command= $*; echo \"status \$?\"; sleep 30"
}

# send KEYS: sends keys with the names of --command
send() {
	local keys=$1 key
	while [ -n "$keys" ]; do
		case $keys in
		'<lt>'*) mux send-keys -t browse -l '<' ;;
		'<'*'>'*)
			key=${keys%%>*}
			key=${key#<}
			[ "$key" != Backspace ] || key=BSpace
			[ "$key" != Esc ] || key=Escape
			[ "$key" != PageDown ] || key=NPage
			[ "$key" != PageUp ] || key=PPage
			[ "$key" != S-Tab ] || key=BTab
			mux send-keys -t browse "$key"
			;;
		*)
			key=${keys%%<*}
			mux send-keys -t browse -l -- "$key"
			keys=${keys#"$key"}
			continue
			;;
		esac
		keys=${keys#*>}
	done
}

captured() {
	mux capture-pane -p -t browse "$@"
}

# says REGEX: a line of the window matches
says() {
	output=$(captured)
	grep -qE -e "$1" <<<"$output"
}

# The window has, or gets within some time, the right content.
sees() {
	eventually says "$1" || {
		echo "$output"
		return 1
	}
}

is_captured() {
	output=$(captured)
	[ "$output" = "$1" ]
}

# same SIZE KEYS ADDRESS: the window gets the same content as --print
same() {
	local wanted
	wanted=$("$KMETA_BIN/kmeta-browse" --print --utc --size "$1" --command "$2" "$3")
	eventually is_captured "$wanted" || {
		diff <(echo "$wanted") <(captured)
		return 1
	}
}

# raw BYTES: sends all bytes at once, like a terminal
raw() {
	mux set-buffer -- "$1" \; paste-buffer -d -r -t browse
}
