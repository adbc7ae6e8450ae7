package bindery.deploy.testbed.process;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/**
 * Provides a node with a small loop-mounted ext4 disk that can be filled or lose power. The mount
 * disappears when the process exits; the image file remains.
 */
public final class LoopDisk {
  private static final int MEBIBYTES = 512;
  private static final long BLOCK_BYTES = 4_096;

  // Calls EXT4_IOC_SHUTDOWN on each given path, without flushing the journal.
  private static final String POWER_CUT =
      """
      import fcntl, os, struct, sys
      disks = [os.open(path, os.O_RDONLY) for path in sys.argv[1:]]
      for disk in disks:
          fcntl.ioctl(disk, 0x8004587D, struct.pack("I", 2))
      """;

  private final Path image;
  private final Path mountPoint;
  private volatile boolean isFilled;

  /** Creates and mounts an empty disk in a directory. */
  public LoopDisk(Path directory) throws IOException {
    image = directory.resolve("disk.img");
    mountPoint = Files.createDirectories(directory.resolve("disk"));
    SystemCommands.run("truncate -s " + MEBIBYTES + "M " + image);
    SystemCommands.run("mkfs.ext4 -q -F -m 0 " + image);
    mount();
  }

  private void mount() {
    SystemCommands.run("mount -o loop " + image + " " + mountPoint);
  }

  /**
   * Cuts the power of all these disks at once. Data that was not fsynced is lost, and all I/O fails
   * until {@link #restorePower}.
   */
  public static void cutPower(Collection<LoopDisk> disks) {
    List<String> command = new ArrayList<>(List.of("python3", "-c", POWER_CUT));
    disks.forEach(disk -> command.add(disk.mountPoint.toString()));
    SystemCommands.run(command);
  }

  /** Remounts the disk. No process may have one of its files open. */
  public void restorePower() {
    SystemCommands.run("umount " + mountPoint);
    mount();
    if (!isFilled) {
      free(); // the power cut may have undone the ballast's deletion
    }
  }

  /**
   * Flips a bit in each block that starts with these bytes. The page cache keeps the old content.
   */
  public void flipBitOnDevice(byte[] start) throws IOException {
    try (RandomAccessFile device = new RandomAccessFile(image.toFile(), "rw")) {
      byte[] found = new byte[start.length];
      for (long offset = 0; offset < device.length(); offset += BLOCK_BYTES) {
        device.seek(offset);
        device.readFully(found);
        if (Arrays.equals(found, start)) {
          device.seek(offset);
          device.write(start[0] ^ 1);
        }
      }
    }
  }

  /** Shrinks the device under its file system, so that reads fail with EIO, as on bad sectors. */
  public void failReads() throws IOException {
    SystemCommands.run("sync -f " + mountPoint);
    SystemCommands.run("truncate -s " + BLOCK_BYTES + " " + image);
    SystemCommands.run("losetup --set-capacity " + Files.getFileStore(mountPoint).name());
  }

  /** Allocates all free blocks but that many bytes. */
  public void leaveFree(long bytes) {
    isFilled = true;
    SystemCommands.run(
        "fallocate -l " + (mountPoint.toFile().getUsableSpace() - bytes) + " " + ballast());
  }

  /** Returns the mount point. */
  public Path path() {
    return mountPoint;
  }

  private Path ballast() {
    return mountPoint.resolve("ballast");
  }

  /** Allocates all free blocks. */
  public void fill() {
    isFilled = true;
    try {
      // Concurrent writers change the free space, so repeat.
      for (int round = 0; round < 8; round++) {
        long free = mountPoint.toFile().getUsableSpace() / BLOCK_BYTES * BLOCK_BYTES;
        if (free == 0) {
          return;
        }
        Files.createDirectories(ballast());
        Path file = ballast().resolve(String.valueOf(round));
        new ProcessBuilder("fallocate", "-l", String.valueOf(free), file.toString())
            .start()
            .waitFor();
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Frees the space that {@link #fill} allocated. */
  public void free() {
    isFilled = false;
    SystemCommands.run("rm -rf " + ballast());
  }
}
