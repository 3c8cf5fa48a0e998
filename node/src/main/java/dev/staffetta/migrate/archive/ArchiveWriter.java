package dev.staffetta.migrate.archive;

import com.google.common.collect.Iterables;
import com.google.common.collect.LinkedHashMultiset;
import com.google.common.collect.Multiset;
import dev.staffetta.migrate.DataFileInfo;
import dev.staffetta.migrate.FolderInfo;
import dev.staffetta.migrate.Frame;
import dev.staffetta.migrate.MessageInfo;
import dev.staffetta.migrate.MigrationJson;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Writes the frames of an export in one layout, and the {@link Manifest} last. Not thread-safe. */
public final class ArchiveWriter implements Closeable {
  /** One way to lay out folders and messages. */
  interface Layout {
    /** Begins a folder that can hold messages, and returns its path. */
    String beginFolder(FolderInfo folder) throws IOException;

    /** Begins a message. Closing the stream ends it. */
    OutputStream beginMessage(MessageInfo message) throws IOException;

    /** Ends the folder, if one is open. */
    void endFolder() throws IOException;

    void finish(List<FolderInfo> folders) throws IOException;
  }

  private final Layout layout;
  private final ArchiveTarget target;
  private final List<Manifest.Entry> folders = new ArrayList<>();
  private final Multiset<String> vanishedByFolder = LinkedHashMultiset.create();
  private OutputStream output = OutputStream.nullOutputStream();

  private ArchiveWriter(Layout layout, ArchiveTarget target) {
    this.layout = layout;
    this.target = target;
  }

  public static ArchiveWriter maildir(DirectoryTarget target) {
    return new ArchiveWriter(new MaildirLayout(target), target);
  }

  /** Has one file open at a time. */
  public static ArchiveWriter mbox(ArchiveTarget target) {
    return new ArchiveWriter(new MboxLayout(target), target);
  }

  public void write(Frame frame) throws IOException {
    switch (frame.type()) {
      case FOLDER -> {
        layout.endFolder();
        FolderInfo folder = frame.value(FolderInfo.class);
        folders.add(
            new Manifest.Entry(folder.selectable() ? layout.beginFolder(folder) : "", folder));
      }
      case MESSAGE ->
          output = new LfOutputStream(layout.beginMessage(frame.value(MessageInfo.class)));
      case FILE -> {
        closeOutput();
        layout.endFolder();
        output = target.create(FileNames.dataFile(frame.value(DataFileInfo.class)));
      }
      case DATA, FILE_DATA -> output.write(frame.payload().toArrayUnsafe());
      case END -> closeOutput();
      case COMPLETE -> {
        closeOutput();
        layout.endFolder();
        layout.finish(folders.stream().map(Manifest.Entry::folder).toList());
        reportVanished();
        try (OutputStream out = target.create(Manifest.FILE)) {
          out.write(MigrationJson.write(new Manifest(folders)));
        }
      }
      case ABORT -> vanishedByFolder.add(Iterables.getLast(folders).folder().name());
      case CHANGE, TOTAL -> {}
    }
  }

  private void reportVanished() throws IOException {
    if (vanishedByFolder.isEmpty()) {
      return;
    }
    StringBuilder text =
        new StringBuilder(
            "Messages that are missing because they were moved or deleted during the export:\n");
    vanishedByFolder.forEachEntry((folder, count) -> text.append(folder + ": " + count + "\n"));
    try (OutputStream out = target.create(FileNames.DATA_DIRECTORY + "/MISSING.txt")) {
      out.write(text.toString().getBytes(StandardCharsets.UTF_8));
    }
  }

  private void closeOutput() throws IOException {
    OutputStream ended = output;
    output = OutputStream.nullOutputStream();
    ended.close();
  }

  @Override
  public void close() throws IOException {
    try {
      closeOutput();
    } finally {
      layout.endFolder();
    }
  }
}
