package PVE::Storage;

# A stand-in for what the plugin asks of Proxmox's storage layer.

use v5.36;

my $config = { ids => {} };

sub APIVER (@) { return 15 }
sub config () { return $config }

1;
