/* glibc expects a vDSO to have a single segment. */
PHDRS { text PT_LOAD FLAGS(5) FILEHDR PHDRS; dynamic PT_DYNAMIC FLAGS(4); }
SECTIONS {
  . = SIZEOF_HEADERS;
  .hash : { *(.hash) } :text
  .dynamic : { *(.dynamic) } :text :dynamic
  .text : { *(.text*) } :text
}
VERSION { LINUX_2.6 { global: __vdso_*; }; }
