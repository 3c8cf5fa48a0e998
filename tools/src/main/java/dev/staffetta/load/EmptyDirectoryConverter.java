package dev.staffetta.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Accepts only a new or empty directory, for a tool that deletes the directory when it ends. */
public final class EmptyDirectoryConverter implements ITypeConverter<Path> {
  @Override
  public Path convert(String value) throws IOException {
    Path directory = Path.of(value).toAbsolutePath().normalize();
    if (Files.notExists(directory)) {
      return directory;
    }
    if (!Files.isDirectory(directory)) {
      throw new TypeConversionException(directory + " is not a directory");
    }
    try (Stream<Path> entries = Files.list(directory)) {
      if (entries.findAny().isPresent()) {
        throw new TypeConversionException(
            directory + " is not empty, and the run may delete it; name a new directory");
      }
    }
    // Walking a directory tree does not follow a symbolic link.
    return directory.toRealPath();
  }
}
