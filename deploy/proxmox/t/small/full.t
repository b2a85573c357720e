#!/usr/bin/perl -T

# This needs a server of its own, with a capacity of 20 MiB.
use v5.36;

use Test::More;

use TestPlugin qw(api_of config content_of on refused write_to);

my ($plugin, $scfg) = (on('a'), config());

sub allocate ($mib) {
    return $plugin->alloc_image('san', $scfg, 400, 'raw', undef, 1024 * $mib);
}

sub becomes_full ($is_full) {
    return PVE::Storage::Custom::Sandrift::Host->new->await(60, sub { !api_of()->quota->{full} == !$is_full });
}

{
    local $0 = 'task UPID:a:000004D2:0001E240:677F0000:move_volume:400:root@pam:';
    refused sub { allocate(32) }, qr/has\ only\ \d+\ MiB\ free/x, "a container's disk is moved only if it fits";
    ok $plugin->free_image('san', $scfg, allocate(1)) // 1, 'a smaller one is taken';
}

my $disk = allocate(8);
write_to($disk, 'x' x (8 << 20));
ok becomes_full(1), 'a guest fills the cluster';
refused sub { allocate(1) }, qr/is\ full;\ remove\ disks/x, 'a full cluster takes no new disk';
is_deeply [($plugin->status('san', $scfg))[1, 3]], [0, 1], 'the storage is active, and has nothing free';
is content_of($disk), 'x' x 512, 'a guest still starts, and reads its data';

$plugin->free_image('san', $scfg, $disk);
ok becomes_full(0), 'removing a disk makes room, in spite of the trash';
$disk = allocate(1);
write_to($disk, 'again');
is content_of($disk), 'again', 'a new disk takes writes';

done_testing;
