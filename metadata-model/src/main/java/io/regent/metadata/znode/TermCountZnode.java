package io.regent.metadata.znode;

/**
 * {@code /regent/terms}, persistent and without data. Its {@code dataVersion} counts the terms of Regent's controllers:
 * each of their elections raises it in the transaction that raises {@code /controller_epoch}. While it does not exist,
 * the count is 0.
 */
public final class TermCountZnode {

    public static final String PATH = "/regent/terms";

    private TermCountZnode() {}
}
