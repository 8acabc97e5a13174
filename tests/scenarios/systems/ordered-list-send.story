     0.000 s  Line 1 of server14 is unavailable.
    10.000 s  pc52 submits job 1 to server14, a fax for fax57 (a).
    10.447 s  server14 accepts job 1.
    10.448 s  server14 hands job 1 over to server15 via the LAN (a).
    26.716 s  server15 starts sending job 1 to fax57 (k).
    43.860 s  Page 1 of job 1 is confirmed at server15.
    62.154 s  Page 2 of job 1 is confirmed at server15.
    62.154 s  Job 1 is delivered after 52.2 s.
    64.482 s  server15 tells server14 that job 1 has been sent (m).
    64.483 s  server14 tells pc52 that job 1 has been sent (m).
   120.000 s  server15 goes down.
   180.000 s  pc52 submits job 2 to server14, a fax for fax57 (a).
   180.447 s  server14 accepts job 2.
   180.448 s  The transfer of job 2 from server14 to server15 is interrupted.
   180.448 s  server14 hands job 2 over to server16 via the LAN (a).
   196.718 s  server16 starts sending job 2 to fax57 (k).
   213.862 s  Page 1 of job 2 is confirmed at server16.
   232.156 s  Page 2 of job 2 is confirmed at server16.
   232.156 s  Job 2 is delivered after 52.2 s.
   234.484 s  server16 tells server14 that job 2 has been sent (m).
   234.487 s  server14 tells pc52 that job 2 has been sent (m).
   360.000 s  server15 is up again.
