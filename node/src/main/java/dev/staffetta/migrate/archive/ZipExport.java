package dev.staffetta.migrate.archive;

import dev.staffetta.migrate.Frame;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.japi.Pair;
import org.apache.pekko.stream.javadsl.Source;
import org.apache.pekko.util.ByteString;

/** Turns the frames of an export into a ZIP file of mbox files, in constant memory. */
public final class ZipExport {
  private final ByteArrayOutputStream buffer = new ByteArrayOutputStream();
  private final ZipOutputStream zip = new ZipOutputStream(buffer);
  private final ArchiveWriter writer = ArchiveWriter.mbox(this::entry);

  private ZipExport() {
    zip.setLevel(Deflater.BEST_SPEED);
  }

  public static Source<ByteString, NotUsed> of(Source<Frame, NotUsed> frames) {
    return frames
        .statefulMap(
            ZipExport::new,
            (export, frame) -> Pair.create(export, export.write(frame)),
            export -> {
              export.zip.close();
              return Optional.<ByteString>empty();
            })
        .filter(ByteString::nonEmpty);
  }

  private ByteString write(Frame frame) throws IOException {
    writer.write(frame);
    if (frame.type() == Frame.Type.COMPLETE) {
      zip.finish();
    } else if (buffer.size() < Frame.DATA_BYTES / 4) {
      return ByteString.emptyByteString();
    }
    ByteString bytes = ByteString.fromArrayUnsafe(buffer.toByteArray());
    buffer.reset();
    return bytes;
  }

  private OutputStream entry(String path) throws IOException {
    zip.putNextEntry(new ZipEntry(path));
    return new BufferedOutputStream(zip) {
      @Override
      public void close() throws IOException {
        flush();
        zip.closeEntry();
      }
    };
  }
}
