#!/usr/bin/perl -T
use v5.36;

use IO::Socket::IP;
use Test::More;

use TestPlugin qw(api_of config on node refused);

my ($plugin, $scfg) = (on('a'), config());
my $token_file = '/etc/pve/priv/storage/san.sandrift-token';
my $closed = IO::Socket::IP->new(LocalHost => '127.0.0.1', Proto => 'tcp') or die "$!\n";
my $dead = 'http://127.0.0.1:' . $closed->sockport;

sub status_with (%changes) {
    return $plugin->status('san', { %$scfg, %changes });
}

for my $case ([11, 11], [17, 17], [18, 17]) {
    local *PVE::Storage::APIVER = sub (@) { $case->[0] };
    is $plugin->api, $case->[1], "under API $case->[0], the plugin speaks $case->[1]";
}

is $scfg->{'sandrift-cluster'}, api_of()->quota->{clusterId}, "adding records the cluster's id";
is $plugin->get_identity($scfg, 'san'), $scfg->{'sandrift-cluster'}, 'the identity is that id';
is + (stat node('a')->path($token_file))[2] & oct 777, oct 600, 'only root reads the token';

my ($total, $free, $used) = status_with();
is_deeply [$total, $free + $used], [1 << 30, 1 << 30], 'the size of the storage is the quota';
ok + (status_with('sandrift-addresses' => "$dead,$ENV{SANDRIFT_ADMIN}"))[3], 'a dead server is skipped';
refused sub { status_with('sandrift-addresses' => $dead) }, qr/check\ the\ servers.*\Q$dead\E/x,
    'an unreachable API is named';
refused sub { status_with('sandrift-addresses' => 'server') }, qr/no\ valid\ address/x,
    'an address needs a port';
refused sub { status_with('sandrift-cluster' => 'other') }, qr/not\ to\ other/x,
    'another cluster is refused';
refused sub { $plugin->alloc_image('san', { %$scfg, 'sandrift-disk-class' => 'tape' }, 300, 'raw', undef, 1024) },
    qr/class.*tape/x, 'a new disk needs its class of disks';
refused sub { $plugin->alloc_image('san', { %$scfg, 'sandrift-locality' => 'near' }, 300, 'raw', undef, 1024) },
    qr/locality.*near/x, "a new disk asks for the storage's locality";
refused sub { $plugin->alloc_image('san', { %$scfg, 'sandrift-compression' => 'hot' }, 300, 'raw', undef, 1024) },
    qr/compression.*hot/x, "a new disk asks for the storage's compression";
refused sub { $plugin->alloc_image('san', { %$scfg, 'sandrift-partitions' => 2000 }, 300, 'raw', undef, 1024) },
    qr/partitions.*2000/x, "a new disk asks for the storage's partitions";

PVE::Storage::config()->{ids}{san} = $scfg;
refused sub { $plugin->on_update_hook('san', {}, 'sandrift-token' => 'wrong') },
    qr/valid\ sandrift-token/x, 'a wrong token is refused';
refused sub { $plugin->on_update_hook('san', {}, 'sandrift-token' => $ENV{SANDRIFT_OTHER_TOKEN}) },
    qr/must\ have\ the\ prefix\ 'pve-'/x, "a token that can't see the disks is refused";
is node('a')->text($token_file), $ENV{SANDRIFT_TOKEN}, 'the old token stays';
refused sub { $plugin->on_update_hook('san', { 'sandrift-addresses' => $dead }) }, qr/no\ Sandrift\ server/x,
    'new addresses are checked';
is $plugin->on_update_hook_full('san', { %$scfg, 'sandrift-addresses' => $dead }, { disable => 1 }, undef,
    {}),
    undef, 'an unreachable storage can be disabled';
$plugin->on_delete_hook('san', $scfg);
refused \&status_with, qr/no\ usable\ token/x, 'removing the storage removes the token';
$plugin->on_update_hook('san', {}, 'sandrift-token' => $ENV{SANDRIFT_TOKEN});
ok + (status_with())[3], 'a new token is stored';

$plugin->on_delete_hook('san', $scfg);
node('a')->save('/root/token', $ENV{SANDRIFT_TOKEN});
refused sub { $plugin->on_add_hook('san', $scfg, 'sandrift-token-file' => '/root/none') }, qr/is\ missing/x,
    'a missing file of a token is named';
{
    local node('a')->{other_user} = 1;
    refused sub { $plugin->on_add_hook('san', $scfg, 'sandrift-token-file' => '/root/token') }, qr/only\ root/x,
        "other users can't have the node's files read";
}
$plugin->on_add_hook('san', $scfg, 'sandrift-token-file' => '/root/token');
node('a')->remove('/root/token');
ok + (status_with())[3], 'a token from a file is stored';

done_testing;
