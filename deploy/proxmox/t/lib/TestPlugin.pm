package TestPlugin;

# The plugin on test nodes, with a storage 'san' at the server that the environment names:
# SANDRIFT_ADMIN is its URL, and SANDRIFT_TOKEN is bound to the prefix pve- and a quota of 1 GiB.
# SANDRIFT_OTHER_TOKEN has another prefix.

use v5.36;

use Exporter qw(import);
use Test::More;

use PVE::Storage;
use TestNode;

use parent qw(PVE::Storage::Custom::SandriftPlugin);

our @EXPORT_OK = qw(api_of attached_to await_silence config content_of node on refused tainted write_to);

my (%nodes, $current);
my $scfg = { type => 'sandrift', 'sandrift-addresses' => $ENV{SANDRIFT_ADMIN}, 'sandrift-adopt' => 1 };

sub host ($class) { return $current }
sub config () { return $scfg }

sub node ($name) {
    return $nodes{$name} //= do {
        $current = TestNode->new($name);
        __PACKAGE__->on_add_hook('san', $scfg, 'sandrift-token' => $ENV{SANDRIFT_TOKEN});
        $current;
    };
}

# Returns the plugin, whose next calls run on that node.
sub on ($name) {
    $current = node($name);
    return __PACKAGE__;
}

sub api_of () {
    return PVE::Storage::Custom::Sandrift::Api->new(
        addresses => $ENV{SANDRIFT_ADMIN},
        token => $ENV{SANDRIFT_TOKEN},
    );
}

sub _attachments ($name) {
    my ($volume) = api_of()->list(volumes => { label => "proxmox/name=$name" });
    return api_of()->request(GET => "/v1/volumes/$volume->{name}/attachments")->{attachments}->@*;
}

sub attached_to ($name) {
    return join q{ }, sort map { $_->{host} } _attachments($name);
}

# Waits until the server has noticed that a disk's sessions have ended.
sub await_silence ($name) {
    my $is_silent = sub {
        !grep { $_->{sessions} } _attachments($name);
    };
    return PVE::Storage::Custom::Sandrift::Host->new->await(60, $is_silent) || die "a session stays\n";
}

sub tainted ($value) {
    return $value . substr $ENV{SANDRIFT_ADMIN}, 0, 0;
}

sub refused ($call, $message, $name) {
    return like(eval { $call->(); 'it succeeded' } // $@, $message, $name);
}

sub write_to ($volname, $text) {
    my $path = __PACKAGE__->map_volume('san', $scfg, $volname);
    open my $disk, '+<', $path or die "$path: $!\n";
    print {$disk} $text;
    close $disk or die "$!\n";
    __PACKAGE__->deactivate_volume('san', $scfg, $volname);
    return;
}

sub content_of ($volname, $snapname = undef) {
    my $path = __PACKAGE__->map_volume('san', $scfg, $volname, $snapname);
    open my $disk, '<', $path or die "$path: $!\n";
    read $disk, my $text, 512;
    close $disk;
    __PACKAGE__->deactivate_volume('san', $scfg, $volname, $snapname);
    return $text =~ s/\0+\z//xr;
}

1;
