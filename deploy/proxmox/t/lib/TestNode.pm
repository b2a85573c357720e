package TestNode;

# A node in a temporary directory, with a stand-in for open-iscsi, multipathd and udev.
# A login is a real one, with the record's name and secret. It copies the disk into a file, which a
# flush writes back.

use v5.36;

use File::Path qw(make_path remove_tree);
use File::Temp qw(tempdir);
use IPC::Open2 qw(open2);
use List::Util qw(first);

use parent qw(PVE::Storage::Custom::Sandrift::Host);

sub new ($class, $name) {
    my ($root) = tempdir(CLEANUP => 1) =~ /(.*)/x;
    my $self = $class->SUPER::new($root);
    symlink '/proc', "$root/proc" or die "$!\n";
    $self->@{qw(name quorum records logins count)} = ($name, 1, {}, {}, 0);
    $self->save('/dev/kmsg', '6,1,0,-;Linux starts');
    return $self;
}

sub name ($self) { return $self->{name} }
sub is_task ($self) { return !$self->{is_daemon} }
sub end_task ($self, $why) { return $self->{ended} = $why }
sub is_root ($self) { return !$self->{other_user} }
sub has_quorum ($self) { return $self->{quorum} }
sub is_online ($self, $node) { return !$self->{offline}{$node} }

# Nothing happens in the background here, so waiting wouldn't help.
sub await ($self, $seconds, $condition) { return $condition->() }

sub logins ($self) {
    return map { $self->{logins}{$_} } sort { $a <=> $b } keys $self->{logins}->%*;
}

# Everything that the plugin has left on this node.
sub leftovers ($self) {
    return [
        (map { keys $self->{$_}->%* } qw(records logins)),
        (map { $self->names("$_/iscsi/ifaces", qr/\w.*/x) } qw(/etc /var/lib)),
        $self->names('/sys/class/block', qr/dm-.*/x),
        $self->names('/dev/sandrift/san', qr/\w.*/x),
        $self->names('/run/sandrift-proxmox', qr/.*secret/x),
    ];
}

sub set_state ($self, $login, $state) {
    return $self->save("/sys/class/iscsi_session/session$login->{number}/state", $state);
}

sub log_in_kernel ($self, $message) {
    open my $log, '>>', $self->path('/dev/kmsg') or die "$!\n";
    print {$log} "3,2,0,-;$message\n" and close $log or die "$!\n";
    return;
}

# Whether the target takes a write with this login's name and secret.
sub can_write ($self, $login) {
    return !($self->_qemu($login, 'qemu-io', '--image-opts', _image($login), '-c', 'write -P 0 512k 4k'))[0];
}

# Stays logged in until the returned handle is closed.
sub keep_session ($self, $login) {
    local $ENV{PATH} = '/usr/bin:/bin';
    delete local @ENV{qw(IFS CDPATH ENV BASH_ENV)};
    open2(my $output, my $input, 'qemu-io', _secret($login), '--image-opts', _image($login));
    sysread $output, my $prompt, 100 or die "qemu-io has ended\n";
    $self->{output} = $output;
    return $input;
}

sub run ($self, $program, @words) {
    my $line = "$program @words";
    push $self->{commands}->@*, $line;
    return $self->_iscsiadm(@words) if $program eq 'iscsiadm';
    return $self->_multipathd(@words) if $program eq 'multipathd';
    return $self->_settle if $program eq 'udevadm';
    return $self->_remove_map($words[-1]) if $program eq 'dmsetup';
    my ($device) = $line =~ m{\Async\ /dev/(.+)}x or die "unexpected: $line\n";
    my $login = first { $_->{device} eq $device || $_->{map} eq $device } $self->logins;
    my $file = $self->path("/dev/$device");
    return (1, 'Input/output error') if $self->{flush_fails};
    return (0, q{}) if (stat $file)[9] == 0;
    return $self->_qemu($login, qw(qemu-img convert -n -f raw --target-image-opts), $file, _image($login));
}

# Opens a disk, as udev does after a write. It stays open until somebody waits for udev.
sub begin_probe ($self, $path) {
    open $self->{probe}, '<', $path or die "$path: $!\n";    ## no critic (RequireBriefOpen)
    return;
}

sub _settle ($self) {
    delete $self->{probe};
    return (0, q{});
}

# As the upgrade to Proxmox VE 9 does.
sub move_records ($self) {
    make_path($self->path('/var/lib/iscsi'));
    rename $self->path('/etc/iscsi/nodes'), $self->path('/var/lib/iscsi/nodes') or die "$!\n";
    return;
}

sub _database ($self) {
    return -d $self->path('/var/lib/iscsi') ? '/var/lib/iscsi' : '/etc/iscsi';
}

sub _iscsiadm ($self, @words) {
    my (%option, %values);
    while (my $word = shift @words) {
        $option{$word} = $word =~ /\A--/x ? 1 : shift @words;
        $values{ $option{'-n'} } = $option{'-v'} if $word eq '-v';
    }
    my $database = $self->_database;
    if ($option{'-m'} eq 'session') {
        my $login = $self->{logins}{ $option{'-r'} } or return (21, 'no session');
        my $used = $self->text("/sys/class/iscsi_session/session$login->{number}/ifacename");
        return (3, 'no iface') if !$self->text("$database/ifaces/$used");
        return $option{'--logout'} ? $self->_log_out($login) : $self->_scan($login);
    }
    if ($option{'-m'} eq 'iface') {
        make_path($self->path("$database/ifaces"));
        return (0, q{});
    }
    my ($iface, $target) = @option{qw(-I -T)};
    return (3, 'no iface') if !$self->text("$database/ifaces/$iface");
    my $table = $self->{records};
    my $key = join q{ }, $iface, $target, $option{'-p'} // q{};
    my $file = "$database/nodes/$target/portal/$iface";
    my $operation = $option{'-o'} // 'login';
    if ($operation eq 'delete') {
        delete $table->@{ grep { index($_, $key) == 0 } keys %$table };
        $self->remove($file);
        return (0, q{});
    }
    if ($operation eq 'new') {
        $table->{$key} = {};
        $self->save($file, "iface.iscsi_ifacename = $iface");
    }
    my $entry = $table->{$key} or return (21, 'no record');
    $entry->@{ keys %values } = values %values;
    my $password = 'node.session.auth.password';
    $self->save($file, "iface.iscsi_ifacename = $iface\n$password = $values{$password}") if $values{$password};
    ($entry->{$password}) = $self->text($file) =~ /password\ =\ (.+)/x;
    return $operation eq 'login' ? $self->_log_in($entry, @option{qw(-I -T -p)}) : (0, q{});
}

sub _log_in ($self, $entry, $iface, $target, $portal) {

    # This node's iscsid.conf turns scanning off, so no disk appears unless the record overrides that.
    return (0, q{}) if ($entry->{'node.session.scan'} // 'manual') ne 'auto';
    my $number = ++$self->{count};
    my $login = {
        number => $number,
        device => 'sd' . $number =~ tr/0-9/a-j/r,
        map => q{},
        target => $target,
        portal => $portal,
        initiator => $self->text($self->_database . "/ifaces/$iface") =~ /initiatorname\ =\ (.+)/x ? $1 : q{},
        settings => $entry,
        map { $_ => $entry->{"node.session.auth.$_"} } qw(username password),
    };
    my $url = "iscsi://$login->{username}%$login->{password}\@$portal/$target/0";
    my ($code, $page) = $self->SUPER::run(qw(iscsi-inq -e 1 -c 128 -i), $login->{initiator}, $url);
    return (24, $page) if $code;
    my ($serial) = $page =~ /([[:xdigit:]]{32})/x;
    my $wwid = $self->{wrong_wwid} // 'naa.6025344' . substr($serial, 0, 9) . substr $serial, 16;
    $login->{wwid} = $wwid;
    my ($address, $port) = split /:/x, $portal;
    my $session = "/sys/class/iscsi_session/session$number";
    my %files = (
        "$session/ifacename" => $iface,
        "$session/initiatorname" => $login->{initiator},
        "$session/targetname" => $target,
        "$session/recovery_tmo" => $self->{recovery_seconds} // 15,
        "$session/state" => 'LOGGED_IN',
        "$session/device/target$number:0:0/$number:0:0:0/block/$login->{device}/dev" => '8:0',
        "/sys/class/iscsi_connection/connection$number:0/persistent_address" => $address,
        "/sys/class/iscsi_connection/connection$number:0/persistent_port" => $port,
        "/sys/class/block/$login->{device}/device/wwid" => $wwid,
    );
    $self->save($_, $files{$_}) for keys %files;
    $self->_announce($login->{device}, 'scsi-3' . substr $wwid, 4);
    $self->{logins}{$number} = $login;
    return $self->_scan($login);
}

sub _scan ($self, $login, $device = $login->{device}) {
    my $file = $self->path("/dev/$device");
    my @result = $self->_qemu($login, qw(qemu-img convert -O raw --image-opts), _image($login), $file);
    utime 0, 0, $file;
    $self->save("/sys/class/block/$device/size", (-s $file) / 512);
    return @result;
}

sub _log_out ($self, $login) {
    return (1, 'a map holds the disk') if $login->{map};
    delete $self->{logins}{ $login->{number} };
    remove_tree($self->path("/sys/class/iscsi_session/session$login->{number}"));
    $self->remove("/dev/$login->{device}");
    return (0, q{});
}

sub _multipathd ($self, $verb, $kind, $name = q{}) {
    return (1, 'no daemon') if !$self->{multipathd};
    my $login = first { $_->{device} eq $name || "map-$_->{device}" eq $name } $self->logins;
    if ($verb eq 'add') {
        my $map = $login->{map} = "dm-$login->{number}";
        $self->save("/sys/class/block/$name/holders/$map", q{});
        $self->save("/sys/class/block/$map/dm/uuid", 'mpath-3' . substr $login->{wwid}, 4);
        $self->save("/sys/class/block/$map/dm/name", "map-$name");
        $self->_announce($map, "dm-uuid-mpath-$name");
    }
    if ($verb eq 'del') {
        remove_tree($self->path("/sys/class/block/$login->{device}/holders"));
        $login->{map} = q{};
        return $self->_remove_map($name) if $kind eq 'map';
    }

    # Like multipathd 0.9.4, this turns queueing on again whenever it takes a path out of a map.
    $self->{is_queueing} = $verb ne 'disablequeueing' if $verb =~ /add|del|disablequeueing/x;
    return $verb =~ /add|resize/x ? $self->_scan($login, $login->{map}) : (0, q{});
}

sub _remove_map ($self, $name) {
    my $login = first { "map-$_->{device}" eq $name } $self->logins or return (1, 'no map');
    remove_tree($self->path("/sys/class/block/dm-$login->{number}"));
    return (0, q{});
}

sub _announce ($self, $device, $id) {
    mkdir $self->path($_) for qw(/dev /dev/disk /dev/disk/by-id);
    $self->remove("/dev/disk/by-id/$id");
    symlink "../../$device", $self->path("/dev/disk/by-id/$id") or die "$!\n";
    return;
}

sub _qemu ($self, $login, @command) {
    splice @command, $command[0] eq 'qemu-img' ? 2 : 1, 0, _secret($login);
    return $self->SUPER::run(@command);
}

sub _secret ($login) {
    return ('--object', "secret,id=chap,data=$login->{password}");
}

sub _image ($login) {
    return "driver=iscsi,transport=tcp,portal=$login->{portal},target=$login->{target},lun=0,"
        . "initiator-name=$login->{initiator},user=$login->{username},password-secret=chap";
}

1;
