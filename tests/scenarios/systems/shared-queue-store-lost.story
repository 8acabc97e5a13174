     0.000 s  The fax modem of server15 fails.
     0.000 s  The fax modem of server16 fails.
     0.001 s  server14 can take a fax from queue (l).
     0.001 s  server15 can take no fax from queue now (l).
     0.001 s  server16 can take no fax from queue now (l).
    14.001 s  server14 can take no fax from queue now (l).
    23.768 s  fax57 starts sending job 1 to server14, a fax for pc52 (a).
    40.912 s  Page 1 of job 1 is confirmed at server14.
    59.207 s  Page 2 of job 1 is confirmed at server14.
    59.207 s  server14 accepts job 1.
    61.535 s  server14 passes job 1 on to queue (a).
    61.568 s  server14 can take a fax from queue (l).
    61.571 s  queue confirms to server14 that it has job 1 on disk (d).
    61.571 s  queue notifies pc52 that job 1 has been received (e).
    80.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
    80.447 s  server14 passes job 2 on to queue (a).
    80.896 s  queue confirms to server14 that it has job 2 on disk (d).
    80.896 s  server14 accepts job 2.
    80.896 s  queue gives server14 job 2 to send (a).
    81.000 s  pc52 submits job 3 to server14, a fax for fax57 (a).
    81.790 s  server14 passes job 3 on to queue (a).
    82.239 s  queue confirms to server14 that it has job 3 on disk (d).
    82.242 s  server14 accepts job 3.
    97.509 s  server14 starts sending job 2 to fax57 (k).
   110.000 s  The disk of queue fails, and its contents are lost.
   110.000 s  queue tells pc52 that job 3 has not been sent: it was lost in a disk failure (m).
   110.003 s  Job 3 fails after 29.0 s.
   114.653 s  Page 1 of job 2 is confirmed at server14.
   132.947 s  Page 2 of job 2 is confirmed at server14.
   132.947 s  Job 2 is delivered after 52.9 s.
   135.275 s  server14 tells queue that job 2 has been sent (m).
   135.276 s  server14 can take a fax from queue (l).
   135.278 s  queue acknowledges server14's message about job 2 (y).
   135.278 s  queue tells pc52 that job 2 has been sent (m).
   170.000 s  The disk of queue works again.
   361.574 s  pc52 asks server14 for the image of job 1 (f).
   361.575 s  server14 forwards pc52's request for the image of job 1 to queue (g).
   421.574 s  pc52 asks server14 for the image of job 1 (f).
   421.575 s  server14 forwards pc52's request for the image of job 1 to queue (g).
   481.574 s  pc52 asks server14 for the image of job 1 (f).
   481.575 s  server14 forwards pc52's request for the image of job 1 to queue (g).
   541.574 s  pc52 asks server14 for the image of job 1 (f).
   541.575 s  server14 forwards pc52's request for the image of job 1 to queue (g).
   600.000 s  Job 1 is lost: no copy of it remains.
