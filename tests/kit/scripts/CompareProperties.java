// SPDX-License-Identifier: Apache-2.0
// Makes random properties files, and compares what a program reads in them with java.util.Properties.
// Usage: java CompareProperties.java PROGRAM COUNT    writes variants.hex in the current directory
import java.io.*;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.*;
import java.util.*;

public class CompareProperties {
    static final String[] PIECES = {
        "a", "b", "n", "t", "ssl.key", "=", "=", ":", " ", " ", "\t", "\f", "\013", "\n", "\n", "\r", "\r\n", "#", "!", "\\", "\\\\",
        "\\\n", "\\\r\n  ", "\\\r", "\\ ", "\\=", "\\u00e4", "\\u20AC", "\\u00\\\n 41", "\\ud83d\\ude00", "\\ud83d", "\\ude00", "u",
        "\344", "\303\244", "\240", "\357\273\277", "\"", "\0"};

    static String hex(byte[] bytes) {
        return bytes.length == 0 ? "" : String.format("%0" + 2 * bytes.length + "x", new BigInteger(1, bytes));
    }

    static String read(byte[] file) throws IOException {
        StringBuilder all = new StringBuilder();
        try {
            new Properties() {
                @Override
                public Object put(Object name, Object value) {
                    return all.append(hex(((String) name).getBytes(StandardCharsets.UTF_8))).append('=')
                        .append(hex(((String) value).getBytes(StandardCharsets.UTF_8))).append(' ');
                }
            }.load(new ByteArrayInputStream(file));
        } catch (IllegalArgumentException malformed) {
            return "malformed";
        }
        return all.toString();
    }

    public static void main(String[] arguments) throws Exception {
        Random lot = new Random(1);
        List<String> files = new ArrayList<>(), wanted = new ArrayList<>();
        while (files.size() < Integer.parseInt(arguments[1])) {
            StringBuilder text = new StringBuilder();
            for (int left = lot.nextInt(24); left > 0; left--)
                text.append(PIECES[lot.nextInt(PIECES.length)]);
            byte[] file = text.toString().getBytes(StandardCharsets.ISO_8859_1);
            files.add(hex(file));
            wanted.add(read(file));
        }
        Process program = new ProcessBuilder(arguments[0]).redirectInput(Files.write(Path.of("variants.hex"), files).toFile()).start();
        BufferedReader lines = new BufferedReader(new InputStreamReader(program.getInputStream()));
        int different = 0;
        for (int i = 0; i < files.size(); i++) {
            String got = lines.readLine();
            // Of a last line with only a backslash, Java makes a property without name and value.
            if (!wanted.get(i).equals(got) && !wanted.get(i).equals(got + "= ") && different++ < 10)
                System.out.println(files.get(i) + ": " + got + ", Java: " + wanted.get(i));
        }
        System.out.println(different + " of " + files.size() + " files differ");
        System.exit(different > 0 ? 1 : program.waitFor());
    }
}
