package dev.staffetta.ports.groupware;

/** The limits of an account's address books and calendars. */
public final class GroupwareLimits {
  public static final int OBJECT_BYTES = 8 << 20;
  public static final int OBJECTS_PER_ACCOUNT = 500_000;
  public static final int COLLECTIONS = 250;

  /** Of a name in a URL, or a media type. */
  public static final int NAME_BYTES = 1024;

  public static final int UID_BYTES = 2048;

  /** Names and values of one collection's properties, which may include a time zone. */
  public static final int COLLECTION_PROPERTY_BYTES = 64 << 10;

  /** Of all collections of an account together. */
  public static final int ACCOUNT_PROPERTY_BYTES = 1 << 20;

  public static final int OBJECT_PROPERTY_BYTES = 32 << 10;
  public static final int SUMMARY_BYTES = 4 << 10;

  /** A card's further mail addresses are not indexed. */
  public static final int INDEXED_ADDRESSES = 32;

  public static final int EDITS_PER_WRITE = 500;

  /** Bodies and outgoing records of one write. */
  public static final int BYTES_PER_WRITE = 20 << 20;

  public static final int PENDING_OUTGOING_RECORDS = 10_000;
  public static final int SLICE_OBJECTS = 1000;

  /** How far small new or edited contacts and events may exceed a quota. */
  public static final int QUOTA_ALLOWANCE_BYTES = 1 << 20;

  /** What one such write may add. */
  public static final int EDIT_BYTES_OVER_QUOTA = 64 << 10;

  private GroupwareLimits() {}

  /** The memory to parse and convert a card or an event: copies of its text, and its lines. */
  public static long memoryToParse(long sizeInBytes) {
    return 6 * sizeInBytes + Math.min(40 * sizeInBytes, 48 << 20);
  }
}
