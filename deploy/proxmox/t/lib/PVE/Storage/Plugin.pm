package PVE::Storage::Plugin;

# A stand-in for Proxmox's base class, with only what the plugin inherits.

use v5.36;

use List::Util qw(first);

our @SHARED_STORAGE;    ## no critic (ProhibitPackageVars)

sub find_free_diskname ($class, $storeid, $scfg, $vmid) {
    my %is_taken = map { $_->{volid} =~ /-disk-(\d+)\z/x ? ($1 => 1) : () }
        $class->list_images($storeid, $scfg, $vmid)->@*;
    return "vm-$vmid-disk-" . first { !$is_taken{$_} } 0 .. keys %is_taken;
}

sub cluster_lock_storage ($class, $storeid, $shared, $timeout, $work) {
    return $work->();
}

1;
