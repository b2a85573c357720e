package PVE::Storage::Custom::Sandrift::Records;

# The files of open-iscsi's database, for what iscsiadm can't do.
#
# A discovery, such as those of Proxmox's own iSCSI storage, binds all that it finds to every iface of
# the transport tcp, instead of the default one. So our ifaces name no transport: a discovery skips
# them, and their node records get tcp all the same.

use v5.36;

use List::Util qw(any uniq);

# Proxmox VE 8 has the first, and 9 the second.
my @DATABASES = qw(/etc/iscsi /var/lib/iscsi);
my $OWN_IFACE = qr/sandrift-pve-[0-9a-f]{20}-[0-9a-f]{12}/x;
my $NAME = qr/[^.].*/x;

sub new ($class, $host) {
    return bless { host => $host }, $class;
}

sub write_iface ($self, $iface, $initiator) {
    my @directories = $self->_directories('ifaces')
        or die "open-iscsi has no directory of ifaces in @DATABASES; is it installed?\n";
    my $text = join "\n",
        q{# Written by Sandrift. It names no transport, so that discoveries don't use it.},
        "iface.iscsi_ifacename = $iface", "iface.initiatorname = $initiator";
    $self->{host}->save("$_/$iface", $text) for @directories;
    return;
}

sub delete_iface ($self, $iface) {
    $self->{host}->remove("$_/$iface") for $self->_directories('ifaces');
    return;
}

# Takes the transport out of the ifaces that versions up to 0.4 have made.
sub hide_ifaces ($self) {
    my $host = $self->{host};
    for my $directory ($self->_directories('ifaces')) {
        for my $file (map { "$directory/$_" } $host->names($directory, $OWN_IFACE)) {
            my $text = $host->text($file);
            $host->save($file, $text) if $text =~ s/^iface[.]transport_name\b.*\n?//xm;
        }
    }
    return;
}

# The targets that have a node record with this iface.
sub targets_of ($self, $iface) {
    my $host = $self->{host};
    my @targets;
    for my $directory ($self->_directories('nodes')) {
        for my $target ($host->names($directory, $NAME)) {
            push @targets, $target
                if any { $host->text($_) =~ /^iface[.]iscsi_ifacename\ =\ \Q$iface\E$/xm }
                $self->_files("$directory/$target");
        }
    }
    return uniq @targets;
}

sub _files ($self, $path) {
    my $host = $self->{host};
    return -f $host->path($path) ? $path : map { $self->_files("$path/$_") } $host->names($path, $NAME);
}

sub _directories ($self, $kind) {
    return grep { -d $self->{host}->path($_) } map { "$_/$kind" } @DATABASES;
}

1;
