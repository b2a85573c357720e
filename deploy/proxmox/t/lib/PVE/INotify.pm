package PVE::INotify;

# An empty stand-in: TestNode knows its own name and quorum.

use v5.36;

1;
