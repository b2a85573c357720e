# shellcheck shell=bash
# Sourced by a script before it reads its options. Defines
#   refuse MESSAGE   says why the script can't start, and exits with 2

refuse() { echo "${0##*/}: $1" >&2; exit 2; }
