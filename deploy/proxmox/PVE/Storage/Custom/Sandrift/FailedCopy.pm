package PVE::Storage::Custom::Sandrift::FailedCopy;

# Stands for the size of a copy whose writes have failed, and is an error that can't be ignored.
#
# Proxmox copies a stopped guest's disk through the page cache, and doesn't learn of writes that fail.
# Its only call before it switches to the copy, and perhaps deletes the source, asks for the copy's
# size. It ignores that call's errors. But it can't write this value into the guest's configuration,
# and then removes the copy. If it drops the value instead, as it does for an unused disk, the task ends.

use v5.36;

use overload q{""} => sub ($self, @) { die "$self->{why}\n" }, fallback => 1;

sub new ($class, $host, $error) {
    return bless { host => $host, why => "the copy is incomplete, and its source is kept: $error" }, $class;
}

sub DESTROY ($self) {
    my $is_task_failing = $@;
    return warn "$self->{why}\n" if $is_task_failing;
    return $self->{host}->end_task($self->{why});
}

1;
