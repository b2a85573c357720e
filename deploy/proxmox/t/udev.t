#!/usr/bin/perl
use v5.36;

use File::Basename qw(dirname);
use File::Temp qw(tempdir);
use Test::More;

use PVE::Storage::Custom::Sandrift::Host;

my $sysfs = PVE::Storage::Custom::Sandrift::Host->new(tempdir(CLEANUP => 1));

sub disk ($number, $iface) {
    my $session = "/devices/platform/host$number/session$number";
    my $disk = "$session/target$number:0:0/$number:0:0:0/block/sdb";
    $sysfs->save("$session/iscsi_session/session$number/ifacename", $iface);
    $sysfs->save("$disk/sdb1/partition", 1);
    return $disk;
}

sub map_on ($number, $lower) {
    my $map = "/devices/virtual/block/dm-$number";
    $sysfs->set_link("$map/slaves/lower", $lower);
    return $map;
}

sub is_hidden ($device) {
    return !system dirname(__FILE__) . '/../udev/sandrift-guest-disk', $sysfs->path($device);
}

my $guest = disk(1, 'sandrift-pve-0123456789abcdef0123-0123456789ab');
ok is_hidden($guest), "a guest's disk is hidden from the node's LVM";
ok is_hidden("$guest/sdb1"), 'so is its partition';
ok is_hidden(map_on(2, map_on(1, $guest))), 'so is a partition of its multipath map';

my $own = disk(2, 'default');
ok !is_hidden($own), "the node's own iSCSI disk is not";
ok !is_hidden(map_on(3, $own)), "nor is that disk's map";
$sysfs->save('/devices/pci0/block/sda/size', 1);
ok !is_hidden('/devices/pci0/block/sda'), 'nor is a local disk';

done_testing;
