     0.000 s  The disk of server15 fails, and its contents are lost.
     0.000 s  The disk of server16 fails, and its contents are lost.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 accepts job 1.
    11.900 s  lan11 fails.
    12.000 s  The disk of server14 fails, and its contents are lost.
    12.000 s  server14 tells pc52 that job 1 has not been sent: it was lost in a disk failure (m).
    72.000 s  The disk of server14 works again.
   131.900 s  lan11 works again.
   131.901 s  Job 1 fails after 2 min 02 s.
