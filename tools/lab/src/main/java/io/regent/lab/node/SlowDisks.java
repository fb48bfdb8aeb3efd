package io.regent.lab.node;

import io.regent.admin.common.CommandFailure;
import io.regent.common.AtomicFiles;
import io.regent.lab.node.SlowDiskAgent.Rule;
import io.regent.local.node.NodeLauncher;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassVisitor;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.MethodVisitor;
import org.objectweb.asm.Opcodes;
import org.objectweb.asm.Type;

/**
 * Delays or stalls the access to files in the JVMs of nodes: brokers of Regent or Kafka, and ZooKeeper servers. It also
 * notes how far they have flushed each segment. It needs no privileges.
 *
 * <p>A Java agent changes the JDK's classes for files, so that a thread waits below all locks of the node, as it would
 * in the kernel. The nodes share one file of rules, each of which names a directory. A change takes effect at once, or
 * within 20 ms for operations that already wait, and outlasts a restart of the node. Opening, renaming and deleting
 * files, mapped files and Netty's native sendfile are not delayed.
 *
 * <p>One thread.
 */
public final class SlowDisks {
    /** What a node does to a file. */
    public enum Operation {
        READ,
        TRANSFER,
        WRITE,
        SYNC,
        TRUNCATE
    }

    /** The operations that change what is on the disk. */
    public static final Set<Operation> CHANGES = Set.of(Operation.WRITE, Operation.SYNC, Operation.TRUNCATE);

    /** A delay that lasts until {@link #restore}. */
    public static final long STALL_MS = Long.MAX_VALUE;

    private static final Map<String, Operation> METHODS = Map.of(
            "read", Operation.READ,
            "transferTo", Operation.TRANSFER,
            "write", Operation.WRITE,
            "force", Operation.SYNC,
            "truncate", Operation.TRUNCATE,
            "setLength", Operation.TRUNCATE);

    private static final Pattern ALL_FILES = Pattern.compile("");
    private static final String JAR = "agent.jar";

    private final Path home;
    private final List<Rule> rules = new ArrayList<>();

    /**
     * Writes the agent for the Java of this process into a new subdirectory.
     *
     * @throws CommandFailure when it cannot be written
     */
    public SlowDisks(Path parent) {
        home = parent.toAbsolutePath().resolve("slow-disks");
        try {
            Files.createDirectories(home);
            writeJar();
            for (String name : SlowDiskAgent.FILE_CLASSES) {
                Files.write(home.resolve(name), withDelays(classFile(Class.forName(name))));
            }
        } catch (IOException | ClassNotFoundException | IllegalArgumentException e) {
            throw new CommandFailure(
                    "cannot prepare slow disks for Java " + Runtime.version() + " in " + home + ": " + e, e);
        }
        publish();
    }

    /** The option of a JVM whose files can be slowed down. */
    public String jvmOption() {
        return "-javaagent:" + home.resolve(JAR) + "=" + home;
    }

    /** Adds the {@link #jvmOption} to all nodes of a launcher whose commands begin with {@code java}. */
    public NodeLauncher addTo(NodeLauncher launcher) {
        return new WithOption(launcher, jvmOption());
    }

    /** Holds all {@link #CHANGES} below these directories, from the same instant until {@link #restore}. */
    public void stall(Path... directories) {
        for (Path directory : directories) {
            addRules(directory, ALL_FILES, CHANGES, STALL_MS);
        }
        publish();
    }

    /** Delays each of these operations below a directory. Of several delays, the longest applies. */
    public void delay(Path directory, Set<Operation> operations, long delayMs) {
        delay(directory, ALL_FILES, operations, delayMs);
    }

    /** The same, only for the files in whose names, relative to the directory, this pattern is found. */
    public void delay(Path directory, Pattern files, Set<Operation> operations, long delayMs) {
        addRules(directory, files, operations, delayMs);
        publish();
    }

    private void addRules(Path directory, Pattern files, Set<Operation> operations, long delayMs) {
        String name = directory.toAbsolutePath().toString();
        operations.forEach(operation -> rules.add(new Rule(delayMs, operation.name(), files, name)));
    }

    /** Ends the delays of this directory and of all below it. */
    public void restore(Path directory) {
        rules.removeIf(rule -> Path.of(rule.directory()).startsWith(directory.toAbsolutePath()));
        publish();
    }

    /** Returns how many bytes of each segment a node has flushed, by the absolute path under which it was opened. */
    public Map<Path, Long> flushedBytes() {
        Path sizes = home.resolve(SlowDiskAgent.SIZES);
        Map<Path, Long> flushed = new HashMap<>();
        try {
            String text = Files.exists(sizes) ? Files.readString(sizes) : "";
            // A running node may be writing the last line.
            text.substring(0, text.lastIndexOf('\n') + 1).lines().forEach(line -> {
                String[] fields = line.split("\t", 3);
                long bytes = Long.parseLong(fields[1]);
                if (Operation.valueOf(fields[0]) == Operation.SYNC) {
                    flushed.merge(Path.of(fields[2]), bytes, Math::max);
                } else {
                    flushed.computeIfPresent(Path.of(fields[2]), (file, before) -> Math.min(before, bytes));
                }
            });
        } catch (IOException e) {
            throw new CommandFailure("cannot read " + sizes + ": " + e.getMessage(), e);
        }
        return flushed;
    }

    private void publish() {
        try {
            List<String> lines = rules.stream().map(Rule::line).toList();
            AtomicFiles.replace(home.resolve(SlowDiskAgent.RULES), "next-rules", next -> Files.write(next, lines));
        } catch (IOException e) {
            throw new CommandFailure("cannot write to " + home + ": " + e.getMessage(), e);
        }
    }

    private void writeJar() throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", SlowDiskAgent.class.getName());
        manifest.getMainAttributes().putValue("Boot-Class-Path", JAR);
        manifest.getMainAttributes().putValue("Can-Redefine-Classes", "true");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(home.resolve(JAR)), manifest)) {
            for (Class<?> member : SlowDiskAgent.class.getNestMembers()) {
                out.putNextEntry(new JarEntry(Type.getInternalName(member) + ".class"));
                out.write(classFile(member));
            }
        }
    }

    private static byte[] classFile(Class<?> type) throws IOException {
        try (InputStream in = type.getResourceAsStream("/" + Type.getInternalName(type) + ".class")) {
            return in.readAllBytes();
        }
    }

    /** Makes each public method of an operation call {@link SlowDiskAgent#before} and {@link SlowDiskAgent#after}. */
    private static byte[] withDelays(byte[] classFile) {
        ClassReader reader = new ClassReader(classFile);
        ClassWriter writer = new ClassWriter(reader, ClassWriter.COMPUTE_MAXS);
        reader.accept(
                new ClassVisitor(Opcodes.ASM9, writer) {
                    @Override
                    public MethodVisitor visitMethod(
                            int access, String name, String descriptor, String signature, String[] exceptions) {
                        MethodVisitor method = super.visitMethod(access, name, descriptor, signature, exceptions);
                        boolean delayed = METHODS.containsKey(name)
                                && (access & (Opcodes.ACC_PUBLIC | Opcodes.ACC_BRIDGE)) == Opcodes.ACC_PUBLIC;
                        return delayed ? new Delayed(method, reader.getClassName(), METHODS.get(name)) : method;
                    }
                },
                0);
        return writer.toByteArray();
    }

    private static final class Delayed extends MethodVisitor {
        private final String owner;
        private final Operation operation;

        Delayed(MethodVisitor method, String owner, Operation operation) {
            super(Opcodes.ASM9, method);
            this.owner = owner;
            this.operation = operation;
        }

        @Override
        public void visitCode() {
            super.visitCode();
            callAgent("before");
        }

        @Override
        public void visitInsn(int opcode) {
            boolean returns = opcode == Opcodes.RETURN || opcode == Opcodes.ARETURN;
            if (returns && (operation == Operation.SYNC || operation == Operation.TRUNCATE)) {
                callAgent("after");
            }
            super.visitInsn(opcode);
        }

        private void callAgent(String method) {
            visitVarInsn(Opcodes.ALOAD, 0);
            visitFieldInsn(Opcodes.GETFIELD, owner, "path", "Ljava/lang/String;");
            visitLdcInsn(operation.name());
            visitMethodInsn(
                    Opcodes.INVOKESTATIC,
                    Type.getInternalName(SlowDiskAgent.class),
                    method,
                    "(Ljava/lang/String;Ljava/lang/String;)V",
                    false);
        }
    }

    private record WithOption(NodeLauncher launcher, String option) implements NodeLauncher {
        @Override
        public String name() {
            return launcher.name();
        }

        @Override
        public List<String> zooKeeperCommand(Path properties) {
            return with(launcher.zooKeeperCommand(properties));
        }

        @Override
        public List<String> brokerCommand(Path properties) {
            return with(launcher.brokerCommand(properties));
        }

        private List<String> with(List<String> command) {
            List<String> all = new ArrayList<>(command);
            all.add(1, option);
            return all;
        }
    }
}
