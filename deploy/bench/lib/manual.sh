# shellcheck shell=bash
# Sourced by the scripts that run the manual's own text. Defines
#   block FILE PATTERN         prints the first block of code that has a line with this pattern
#   commands_of FILE HEADING   prints the commands of a section, each with its prompt, and ended by a zero byte
# A block of code is indented, and is printed without its first four spaces.

code_lines() { # FILE: prints its headings as they are, its code after a space, and an empty line for any other
  sed -E '/^#+ /b; s/^    / /; t; s/.*//' "$1"
}

block() {
  code_lines "$1" | PATTERN=$2 awk '
    ended { next }
    sub(/^ /, "") { text = text $0 "\n"; found += $0 ~ ENVIRON["PATTERN"]; next }
    found { ended = 1; next }
    { text = "" }
    END { if (found) printf "%s", text; exit !found }'
}

commands_of() { # A command continues on the lines that are indented further.
  code_lines "$1" | HEADING=$2 awk '
    { indent = match($0, /[^ ]/) }
    depth && indent > depth { printf "\n%s", $0; next }
    depth { printf "%c", 0; depth = 0 }
    /^#/ { inside = substr($0, index($0, " ") + 1) == ENVIRON["HEADING"] }
    inside && /^ +[a-z]*[#$] / { printf "%s", substr($0, indent); depth = indent }
    END { if (depth) printf "%c", 0 }'
}
