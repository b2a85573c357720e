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

# The owner is the disk that the iface is for: a target, and a wwid if that is known.
sub write_iface ($self, $iface, $owner) {
    my @directories = $self->_directories('ifaces')
        or die "open-iscsi has no directory of ifaces in @DATABASES; is it installed?\n";
    my $text = join "\n",
        q{# Written by Sandrift. It names no transport, so that discoveries don't use it.},
        "# For $owner->{target} " . ($owner->{wwid} // q{}),
        "iface.iscsi_ifacename = $iface", "iface.initiatorname = $owner->{initiator}";
    $self->{host}->save("$_/$iface", $text) for @directories;
    return;
}

# Returns nothing for an iface that a version up to 0.4 has made.
sub owner_of ($self, $iface) {
    for my $directory ($self->_directories('ifaces')) {
        my @note = $self->{host}->text("$directory/$iface") =~ /^[#]\ For\ (\S+)\ (\S*)$/xm;
        return { target => $note[0], wwid => $note[1] } if @note;
    }
    return;
}

# Copies an iface to each database with node records. The upgrade to Proxmox VE 9 moves only these, and
# without the iface, iscsiadm refuses every command about its records and sessions.
sub restore_iface ($self, $iface) {
    my $host = $self->{host};
    my ($text) = grep { $_ } map { $host->text("$_/ifaces/$iface") } @DATABASES or return;
    $host->save($_, $text)
        for grep { !$host->text($_) } map { s/nodes\z/ifaces\/$iface/xr } $self->_directories('nodes');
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

# Puts a secret into a target's records, since all users can read iscsiadm's arguments.
sub fill_in ($self, $target, $placeholder, $secret) {
    my $host = $self->{host};
    for my $file (map { $self->_files("$_/$target") } $self->_directories('nodes')) {
        my $text = $host->text($file);
        next if $text !~ s/\Q$placeholder\E/$secret/gx;

        # In place, since iscsiadm would take a temporary file for a record.
        open my $handle, '>', $host->path($file) or die "can't open $file: $!\n";
        print {$handle} "$text\n" and close $handle or die "can't write $file: $!\n";
    }
    return;
}

sub _files ($self, $path) {
    my $host = $self->{host};
    return -f $host->path($path) ? $path : map { $self->_files("$path/$_") } $host->names($path, $NAME);
}

sub _directories ($self, $kind) {
    return grep { -d $self->{host}->path($_) } map { "$_/$kind" } @DATABASES;
}

1;
