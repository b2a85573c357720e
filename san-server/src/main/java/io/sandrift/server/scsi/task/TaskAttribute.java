package io.sandrift.server.scsi.task;

/** A SCSI task attribute, which says how a task is ordered in its task set (SAM-5 clause 8.6). */
public enum TaskAttribute {
  SIMPLE,
  ORDERED,
  HEAD_OF_QUEUE,
  ACA
}
