"""What each sector may hold, and what has gone wrong. A sector is one token of 8 bytes, repeated."""

import collections
import time

from cluster import tmp

ZERO, NEVER = bytes(8), float("inf")
counts, failures = collections.Counter(), []
events, began = open(tmp + "/events.log", "a", buffering=1), time.time()


def log(text):
    events.write("%s.%03d %s\n" % (time.strftime("%T"), time.time() % 1 * 1000, text))


def say(text):
    log(text)
    print("  %3d s  %s" % (time.time() - began, text), flush=True)


def fail(text):
    failures.append(text)
    (say if len(failures) < 12 else log)("WRONG: " + text)


def spelled(tokens):
    return b"".join(t * 64 for t in tokens)


class Doubt:
    """Other tokens that some sectors may have, since a change isn't known to be durable."""

    def __init__(self, tokens):
        self.tokens, self.answered = tokens, NEVER


class Cell:
    """A range of a volume or snapshot that is watched."""

    def __init__(self, at, tokens, doubts=()):
        self.at, self.tokens, self.doubts = at, list(tokens), list(doubts)

    def change(self, first, tokens):
        self.doubts.append(Doubt(dict(enumerate(self.tokens[first : first + len(tokens)], first))))
        self.tokens[first : first + len(tokens)] = tokens
        return self.doubts[-1]

    def settle(self, doubt):
        for older in self.doubts[: self.doubts.index(doubt) + 1] if doubt in self.doubts else ():
            older.tokens = {i: t for i, t in older.tokens.items() if i not in doubt.tokens}
        self.doubts = [d for d in self.doubts if d.tokens]

    def judge(self, name, data, others):
        """Gives the tokens that were read."""
        counts["reads"] += 1
        if data == spelled(self.tokens):
            return self.tokens
        got = [data[i * 512 : i * 512 + 8] for i in range(len(self.tokens))]
        bad = [
            i
            for i, t in enumerate(got)
            if data[i * 512 : i * 512 + 512] != t * 64
            or t != self.tokens[i]
            and all(o.get(i) != t for o in others)
        ]
        if bad:
            fail(
                f"{name}, cell {self.at}: {len(bad)} sectors are wrong; number {bad[0]} is {got[bad[0]].hex()}, not {self.tokens[bad[0]].hex()}"
            )
        else:
            counts["reads without a change that was not durable"] += 1
        return got
