package PVE::Storage::Custom::Sandrift::Guests;

# Tells from the guests' configurations whether this node may shut other nodes out of a disk.

use v5.36;

# True if a guest of this node uses the disk, isn't migrating, and doesn't mark the disk as shared.
sub is_sole_user ($host, $storeid, $name) {
    return 0 if $ENV{PVE_MIGRATED_FROM};
    my $volume = qr{\Q$storeid\E:(?:[\w.-]+/)?\Q$name\E}x;
    my $is_used = 0;
    for my $directory (map { '/etc/pve/nodes/' . $host->name . "/$_" } qw(qemu-server lxc)) {
        for my $file ($host->names($directory, qr/\d+[.]conf/x)) {

            # The later sections are snapshots and pending changes.
            my @lines = split /\n/x, $host->certain_text("$directory/$file") =~ s/^\[.*//msxr;
            my @uses = grep { /\A(?!unused)\w+:(?:.*[\s,=])?$volume(?:,|\z)/x } @lines;
            next if !@uses;
            return 0 if grep { /\Alock:\s*migrate\b/x } @lines;
            return 0 if grep { /[\s,]shared=(?:1|on|yes|true)\b/x } @uses;
            $is_used = 1;
        }
    }
    return $is_used;
}

1;
