package io.regent.broker.group.settings;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Loads a plug-in that was compiled against Apache Kafka, and the libraries that it uses, so that they refer to the
 * relocated classes of Kafka 4. An adapter would not do: the class path lacks Kafka 4's interfaces, and assignors also
 * use and extend Kafka's own. Thread-safe.
 */
final class RelocatingClassLoader extends ClassLoader {
    private static final String ORIGINAL = "org.apache.kafka.";
    private static final String RELOCATED = "io.regent.kafka4.";

    /** These libraries are part of the signatures of Kafka's classes, so a plug-in must have the same copy. */
    private static final List<String> SHARED = List.of("org.slf4j.", "com.yammer.metrics.");

    private static final int TAG_TEXT = 1;

    /** @param parent has the class files of the plug-ins */
    RelocatingClassLoader(ClassLoader parent) {
        super("assignors", parent);
    }

    /** Relocates the names of classes in a text, in both of their notations. */
    static String relocate(String text) {
        return text.replace(ORIGINAL, RELOCATED).replace(ORIGINAL.replace('.', '/'), RELOCATED.replace('.', '/'));
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        Class<?> loaded = findLoadedClass(name);
        if (loaded != null) {
            return loaded;
        }
        boolean ofBroker = name.startsWith(RELOCATED) || SHARED.stream().anyMatch(name::startsWith);
        try {
            return (ofBroker ? getClass().getClassLoader() : getPlatformClassLoader()).loadClass(name);
        } catch (ClassNotFoundException ofPlugin) {
            return findClass(name);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        // A plug-in may itself be in one of Kafka's packages.
        try (InputStream file = getParent()
                .getResourceAsStream(name.replace(RELOCATED, ORIGINAL).replace('.', '/') + ".class")) {
            if (file == null) {
                throw new ClassNotFoundException(name);
            }
            byte[] bytes = relocateClass(new DataInputStream(new BufferedInputStream(file)));
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    /**
     * All names of a class file are texts in its constant pool, and the rest refers to them by index (JVM
     * specification, 4.4).
     */
    private static byte[] relocateClass(DataInputStream in) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        // The magic number and the version.
        out.writeLong(in.readLong());
        int count = in.readUnsignedShort();
        out.writeShort(count);
        for (int index = 1; index < count; index++) {
            int tag = in.readUnsignedByte();
            out.writeByte(tag);
            if (tag == TAG_TEXT) {
                out.writeUTF(relocate(in.readUTF()));
            } else {
                int size = sizeOfConstant(tag);
                out.write(in.readNBytes(size));
                // A long or a double takes two indexes.
                index += size / Long.BYTES;
            }
        }
        in.transferTo(out);
        return bytes.toByteArray();
    }

    private static int sizeOfConstant(int tag) {
        return switch (tag) {
            case 7, 8, 16, 19, 20 -> 2;
            case 15 -> 3;
            case 3, 4, 9, 10, 11, 12, 17, 18 -> 4;
            case 5, 6 -> 8;
            default -> throw new ClassFormatError("Unknown tag " + tag + " in the constant pool");
        };
    }
}
