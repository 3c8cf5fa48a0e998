package dev.staffetta.store.leveldb;

import com.kenai.jffi.CallContext;
import com.kenai.jffi.CallingConvention;
import com.kenai.jffi.HeapInvocationBuffer;
import com.kenai.jffi.Invoker;
import com.kenai.jffi.Library;
import com.kenai.jffi.Platform;
import com.kenai.jffi.Type;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Calls the C functions of the operating system's LevelDB ({@code leveldb/c.h}). Thread-safe.
 *
 * <p>This uses JFFI, the layer below JNR, because JNR makes a library's symbols global. LevelDB JNI
 * has the same C++ symbols, and would then call into this library and crash the process.
 */
final class SystemLibrary {
  /**
   * The functions, without the prefix {@code leveldb_}. Every parameter and result is a pointer or
   * an integer, and is passed as 64 bits; the caller narrows a smaller result.
   */
  enum Function {
    MAJOR_VERSION,
    MINOR_VERSION,
    FREE,
    OPTIONS_CREATE,
    OPTIONS_DESTROY,
    OPTIONS_SET_CREATE_IF_MISSING,
    OPTIONS_SET_PARANOID_CHECKS,
    OPTIONS_SET_WRITE_BUFFER_SIZE,
    OPTIONS_SET_MAX_OPEN_FILES,
    OPTIONS_SET_CACHE,
    OPTIONS_SET_COMPRESSION,
    CACHE_CREATE_LRU,
    CACHE_DESTROY,
    READOPTIONS_CREATE,
    READOPTIONS_DESTROY,
    READOPTIONS_SET_VERIFY_CHECKSUMS,
    READOPTIONS_SET_FILL_CACHE,
    WRITEOPTIONS_CREATE,
    WRITEOPTIONS_DESTROY,
    WRITEOPTIONS_SET_SYNC,
    WRITEBATCH_CREATE,
    WRITEBATCH_DESTROY,
    WRITEBATCH_PUT,
    WRITEBATCH_DELETE,
    OPEN,
    CLOSE,
    GET,
    WRITE,
    APPROXIMATE_SIZES,
    COMPACT_RANGE,
    CREATE_ITERATOR,
    ITER_DESTROY,
    ITER_SEEK,
    ITER_NEXT,
    ITER_VALID,
    ITER_KEY,
    ITER_VALUE,
    ITER_GET_ERROR
  }

  private static final int MAX_PARAMETERS = 7;

  private final Invoker invoker = Invoker.getInstance();
  private final Map<Function, Long> addresses = new EnumMap<>(Function.class);
  private final CallContext[] signaturesByParameterCount = new CallContext[MAX_PARAMETERS + 1];

  /** JFFI unloads the library when this becomes unreachable. */
  private final Library library;

  private SystemLibrary(Library library) {
    this.library = library;
    for (Function function : Function.values()) {
      addresses.put(function, address("leveldb_" + function.name().toLowerCase(Locale.ROOT)));
    }
    for (int count = 0; count <= MAX_PARAMETERS; count++) {
      Type[] parameters = Collections.nCopies(count, Type.POINTER).toArray(Type[]::new);
      signaturesByParameterCount[count] =
          CallContext.getCallContext(Type.POINTER, parameters, CallingConvention.DEFAULT, false);
    }
  }

  /**
   * Loads the first of these files that the dynamic linker finds.
   *
   * @throws UnsatisfiedLinkError if there is none, or it lacks a function
   */
  static SystemLibrary load(List<String> fileNames) {
    if (Platform.getPlatform().addressSize() != Long.SIZE) {
      throw new UnsatisfiedLinkError("this is not a 64-bit JVM");
    }
    for (String name : fileNames) {
      Library library = Library.openLibrary(name, Library.NOW | Library.LOCAL);
      if (library != null) {
        return new SystemLibrary(library);
      }
    }
    throw new UnsatisfiedLinkError("cannot load any of " + fileNames);
  }

  long call(Function function, long... args) {
    CallContext signature = signaturesByParameterCount[args.length];
    long address = addresses.get(function);
    return switch (args.length) {
      case 0 -> invoker.invokeN0(signature, address);
      case 1 -> invoker.invokeN1(signature, address, args[0]);
      case 2 -> invoker.invokeN2(signature, address, args[0], args[1]);
      case 3 -> invoker.invokeN3(signature, address, args[0], args[1], args[2]);
      case 4 -> invoker.invokeN4(signature, address, args[0], args[1], args[2], args[3]);
      case 5 -> invoker.invokeN5(signature, address, args[0], args[1], args[2], args[3], args[4]);
      case 6 ->
          invoker.invokeN6(
              signature, address, args[0], args[1], args[2], args[3], args[4], args[5]);
      default -> {
        HeapInvocationBuffer buffer = new HeapInvocationBuffer(signature);
        Arrays.stream(args).forEach(buffer::putAddress);
        yield invoker.invokeAddress(signature, address, buffer);
      }
    };
  }

  private long address(String symbol) {
    long address = library.getSymbolAddress(symbol);
    if (address == 0) {
      throw new UnsatisfiedLinkError("the library has no " + symbol);
    }
    return address;
  }
}
