package TestSite;

# A site with a Sandrift server and a Proxmox node, on which a test types the manual's commands.
# A real shell runs them, with /etc/pve and /root in the node's directory. Only qm, pct and pvesm are
# stand-ins, which call the plugin. For the site 'east', the environment has the server's URL in EAST_ADMIN,
# and a token with the prefix pve- in EAST_TOKEN. SANDRIFT_PROGRAM is the command sandrift.

use v5.36;

use File::Basename qw(dirname);
use File::Path qw(make_path);
use Text::ParseWords qw(shellwords);

use PVE::Storage;
use TestNode;

use parent qw(PVE::Storage::Custom::SandriftPlugin);

my %DIRECTORIES = (qm => 'qemu-server', pct => 'lxc');
my %sites;

sub new ($class, $name) {
    my $node = TestNode->new("pve-$name");
    my $self = bless { node => $node, map { $_ => $ENV{ uc "${name}_$_" } } qw(admin token) }, $class;
    for my $directory (values %DIRECTORIES) {
        make_path($node->path("/etc/pve/nodes/pve-$name/$directory"));
        symlink "nodes/pve-$name/$directory", $node->path("/etc/pve/$directory") or die "$!\n";
    }
    $node->save('/root/token', $self->{token} // q{});

    # In place of ssh, this runs rsync's other end on this machine.
    $node->save('/remote-shell', 'shift; exec "$@"');
    return $sites{"pve-$name"} = $self;
}

sub host ($self) { return $self->{node} }

# The commands of one section of the manual, each as a prompt and its text.
sub commands_of ($heading) {
    open my $file, '<', dirname(__FILE__) . '/../../../../docs/tasks/mirroring-platforms.md' or die "$!\n";
    my $page = do { local $/ = undef; <$file> };
    close $file;
    my ($section) = $page =~ /^[#]+\ \Q$heading\E\n(.*?)^[#]/xms or die "there is no section '$heading'\n";
    my @commands;
    while ($section =~ /^\ {4}([\w-]+)[#]\ (.*(?:\n\ {5}.*)*)/gxm) {
        push @commands, [$1, $2];
    }
    return @commands ? @commands : die "section '$heading' has no commands\n";
}

# Runs a command, and returns its output. Dies if it fails.
sub enter ($self, $command) {
    my ($program) = $command =~ /(\S+)/x;
    return $self->_shell($command) if $program !~ /\A(?:qm|pct|pvesm)\z/x;
    my (undef, $verb, @words) = shellwords($self->_shell("printf '%q ' $command"));
    return $program eq 'pvesm' ? $self->_pvesm($verb, @words) : $self->_guest($program, $verb, @words);
}

# Calls one of the plugin's methods that take a storage's id, its settings and a volume's name.
sub call ($self, $method, $volid, @arguments) {
    my ($storeid, $volname) = split /:/x, $volid;
    return $self->$method($storeid, $self->storage($storeid), $volname // (), @arguments);
}

sub storage ($self, $storeid) {
    return $self->{storages}{$storeid} // die "storage '$storeid' does not exist\n";
}

sub volids ($self, $storeid, $vmid = undef) {
    return [sort map { $_->{volid} } $self->call(list_images => $storeid, $vmid)->@*];
}

# The texts at the start of a running guest's disks.
sub disks_of ($self, $vmid) {
    return [map { $self->_text($_) } $self->{running}{$vmid}->@*];
}

sub write_to ($self, $volid, $text) {
    open my $disk, '+<', $self->call(map_volume => $volid) or die "$volid: $!\n";
    print {$disk} pack 'a512', $text;
    close $disk or die "$!\n";
    $self->call(deactivate_volume => $volid);
    return;
}

sub _text ($self, $volid) {
    my ($storeid, $volname) = split /:/x, $volid;
    open my $disk, '<', scalar $self->path($self->storage($storeid), $volname, $storeid) or die "$volid: $!\n";
    read $disk, my $text, 512;
    close $disk;
    return $text =~ s/\0+\z//xr;
}

sub _pvesm ($self, $verb, $subject, @words) {
    return join "\n", $self->volids($subject, {@words}->{'--vmid'})->@* if $verb eq 'list';
    return $self->call(free_image => $subject) if $verb eq 'free';
    die "unexpected: pvesm $verb $subject\n" if "$verb $subject" ne 'add sandrift';
    my ($storeid, %options) = @words;
    my %scfg = map { s/\A--//xr => $options{$_} } keys %options;
    $self->options->{$_} or die "unknown option $_\n" for keys %scfg;

    # The test's server has another address, and no TLS.
    $scfg{'sandrift-addresses'} = $self->{admin};
    delete $scfg{'sandrift-ca'};
    $self->host->save('/root/token', $self->_shell('cat ' . delete $scfg{'sandrift-token-file'}));
    $self->on_add_hook($storeid, \%scfg, 'sandrift-token-file' => '/root/token');
    $self->{storages}{$storeid} = \%scfg;
    return;
}

sub _guest ($self, $program, $verb, $vmid) {
    my $file = "/etc/pve/$DIRECTORIES{$program}/$vmid.conf";
    my $config = $self->host->text($file) or die "guest $vmid does not exist\n";
    die "guest $vmid is locked\n" if $config =~ /^lock:/xm;
    my @volids = $config =~ /^(?:scsi\d+|rootfs):\ ([^,\s]+)/gxm;
    if ($verb eq 'start') {
        $self->call(activate_volume => $_) for @volids;
        $self->{running}{$vmid} = \@volids;
    } elsif ($verb eq 'stop') {
        $self->call(deactivate_volume => $_) for @volids;
        delete $self->{running}{$vmid};
    } elsif ($verb eq 'destroy') {
        die "guest $vmid is running or protected\n" if $self->{running}{$vmid} || $config =~ /^protection:\ 1/xm;
        $self->call(free_image => $_) for grep { /vm-$vmid-/x } @volids;
        $self->host->remove($file);
    } else {
        die "unexpected: $program $verb\n";
    }
    return;
}

sub _shell ($self, $command) {
    my $node = $self->host;

    # All paths of an rsync command beneath /root are at the node that it names.
    my ($remote) = $command =~ /\b(pve-\w+):/x;
    my $home = ($remote ? $sites{$remote}->host : $node)->path('/root');
    $command =~ s{(/etc/pve)|/root}{$1 ? $node->path($1) : $home}gex;
    local $ENV{RSYNC_RSH} = 'sh ' . $node->path('/remote-shell');
    local $ENV{SANDRIFT_ADMIN} = $self->{admin};
    my $script = join "\n", 'exec 2>&1', 'cd ' . $node->path('/root'),
        qq{sandrift() { $ENV{SANDRIFT_PROGRAM} "\$@"; }}, $command;
    open my $shell, q{-|}, 'bash', '-c', $script or die "$!\n";
    my $output = do { local $/ = undef; <$shell> };
    close $shell or die "'$command' has failed: $output\n";
    return $output;
}

1;
